// What went wrong in a sweep, in the words that its text, JUnit and SARIF reports share.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

// "3 7 10..14 and 20 more": at most `most` seeds and ranges.
std::string seeds_text(const BrokenSeeds& broken, std::size_t most = BrokenSeeds::kMostListed);

// "no longer the same run; found again near it". Empty unless the file's own runs have passed.
std::string nearby_text(const KeptFailure& kept, const SweepResult& sweep);

// "known; 12 runs failed this way", or that it no longer occurs. Empty unless it is known.
std::string known_text(const KeptFailure& kept, const SweepResult& sweep);

// For each run without a verdict: a line with its scenario, its seed and the reason, and then an
// indented one with the command that replays it.
std::vector<std::string> given_up_runs(const SweepResult& sweep);

}  // namespace quorate::reports
