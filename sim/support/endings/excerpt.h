// The few lines of a failed test's output that a report shows.
#pragma once

#include <string>
#include <vector>

#include "sim/support/endings/output.h"

namespace quorate::sim::endings {

// Returns the lines around line number `line`, without their colours. For output.size() it returns
// the end of the output, after the first lines with the word FAIL, FAILED or FAILURE: that is how
// most runners which quorate does not know mark a test.
std::vector<std::string> excerpt_of(const Output& output, std::size_t line);

}  // namespace quorate::sim::endings
