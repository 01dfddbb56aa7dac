// What went wrong in a sweep, in the words that its text, JUnit and SARIF reports share.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

// Returns at most `most` seeds and ranges, such as "3 7 10..14 and 20 more".
std::string seeds_text(const BrokenSeeds& broken, std::size_t most = BrokenSeeds::kMostListed);

// Returns what the search among runs similar to a saved failure found, such as "no longer the same
// run; the sweep found the failure again". The result is empty if there is nothing
// to add to the file's state.
std::string nearby_text(const KeptFailure& kept);

// Returns both names of a failure that this sweep has migrated, or "" if its name is unchanged.
std::string migration_text(const KeptFailure& kept);

// Returns the command that finishes the search near a failure that passes, or "" if none is needed.
std::string search_advice(const KeptFailure& kept);

// Returns the proposal as two lines, which must not be wrapped. Empty if there is none.
std::string match_advice(const std::optional<ProposedMatch>& proposal);

// Returns the state of a known failure, such as "known; 12 runs failed this way", or which other
// file covers it. Returns an empty string if it is neither known nor covered.
std::string known_text(const KeptFailure& kept, const SweepResult& sweep);

// Returns an entry for each run without a verdict: a line with its scenario, its seed and the
// reason, and then an indented line with the command that replays it.
std::vector<std::string> given_up_runs(const SweepResult& sweep);

}  // namespace quorate::reports
