// The few lines of a failed test's output that a report shows.
#pragma once

#include <string>
#include <vector>

#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

// Returns the lines around line number `line`, without their colours. If `line` is output.size(),
// returns the first few lines with the word FAIL, FAILED or FAILURE, followed by the end of the
// output. Most test runners that quorate does not know mark a failed test with these words.
std::vector<std::string> excerpt_of(const Output& output, std::size_t line);

}  // namespace quorate::sim::endings
