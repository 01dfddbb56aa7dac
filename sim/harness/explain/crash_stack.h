// The stack of a node whose code has crashed, for its report.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/harness/run/node_kind.h"
#include "sim/support/endings/symbolizer.h"

namespace quorate::sim {

inline constexpr std::size_t kCrashFrames = 10;

// Returns a line for each frame outside of runtimes: "Log::at(unsigned long) at log.cc:12".
std::vector<std::string> stack_lines(const endings::Frames& frames,
                                     std::size_t most = kCrashFrames);

// Returns the frames of a node in the simulator's own process. Makes the run again. Empty if the
// run does not end with a signal.
endings::Frames crash_stack(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed);

}  // namespace quorate::sim
