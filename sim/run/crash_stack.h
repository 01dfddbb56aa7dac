// The stack of a node whose code has crashed, for its report.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/run/node_kind.h"

namespace quorate::sim {

// Makes the run again. A line for each frame of the node's code, the innermost first:
// "Log::at(unsigned long) at log.cc:12". Empty if the run does not end with a signal. Names and
// lines come from addr2line; without it a line has the file and the offset that it would take.
std::vector<std::string> crash_stack(const NodeKind& kind, const Scenario& scenario,
                                     std::uint64_t seed);

}  // namespace quorate::sim
