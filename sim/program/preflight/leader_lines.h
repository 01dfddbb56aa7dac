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

// The leader at one moment, as the traffic has shown it.
struct SeenLeader {
  std::size_t lines = 0;  // how many lines had been printed
  Party node = 0;
};

// Returns a pattern for the key `leader`, or an empty string. At each moment of `seen`, which must
// have two different leaders, the last line that matches the pattern is the leader's.
std::string propose_leader(std::span<const NodeLine> lines, std::span<const SeenLeader> seen);

// Returns a pattern for `log_lines.leads`, or an empty string. Applied to `lines`, the pattern
// never finds two leaders in one term.
std::string propose_leads(std::span<const NodeLine> lines);

// Returns a pattern for `log_lines.applied`, or an empty string. It has {entry} only if the nodes
// agree on that part of `lines`.
std::string propose_applied(std::span<const NodeLine> lines);

}  // namespace quorate::sim::program
