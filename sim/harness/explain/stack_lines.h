// A stack as the lines of a report.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/support/endings/symbolizer.h"

namespace quorate::sim {

inline constexpr std::size_t kCrashFrames = 10;

// Returns a line for each frame outside of runtimes: "Log::at(unsigned long) at log.cc:12".
std::vector<std::string> stack_lines(const endings::Frames& frames,
                                     std::size_t most = kCrashFrames);

}  // namespace quorate::sim
