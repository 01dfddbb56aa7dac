// Picks the lines about elections and entries out of a cluster's output, for `init` to show and
// propose.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

struct NodeLine {
  Party node = 0;
  std::string text;
};

// Returns a few distinct lines, in their order. It prefers those that speak of a leader.
std::vector<NodeLine> telling_lines(std::span<const NodeLine> lines);

// Returns a pattern for `log_lines.leads`, or an empty string. Applied to `lines`, the pattern
// never finds two leaders in one term.
std::string propose_leads(std::span<const NodeLine> lines);

// Returns a pattern for `log_lines.applied`, or an empty string. It has {entry} only if the nodes
// agree on that part of `lines`.
std::string propose_applied(std::span<const NodeLine> lines);

}  // namespace quorate::sim::program
