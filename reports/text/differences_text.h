// The list of differences from the user's machine, as every report of a failure shows it.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "reports/model/difference.h"
#include "reports/model/result.h"
#include "reports/text/screen.h"

namespace quorate::reports {

// Returns whether the run has had faults. Every run of a test has one, by which its threads may be
// held, so there only a hold that the failure needs counts.
bool may_need_faults(const ReplayResult& run);

// Returns a heading and the likeliest differences with their remedies, or no lines. If the failure
// `needs_faults`, the program works in spite of the differences, so only open ones are listed.
std::vector<std::string> difference_lines(const Differences& all, bool needs_faults,
                                          std::size_t columns = kScreenColumns);

// Returns those lines after an empty one, or an empty string. The result ends with a line feed.
std::string differences_text(const Differences& all, bool needs_faults,
                             std::size_t columns = kScreenColumns);

// Returns the message of an error that has come without faults, followed by its differences.
std::string with_differences(std::string message, const Differences& all);

}  // namespace quorate::reports
