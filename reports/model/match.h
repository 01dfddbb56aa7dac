// Reports which failures a known file covers, and which others it could cover. A known file is a
// saved failure that the user has marked as known; the failures that it covers do not fail a sweep.
//
// A sweep also gives the warning `known_covers_more` if a known file without `match` covers a
// failure whose source lines differ from those of the file's own run, or whose message differs from
// the file's `wording`. The lines are those of the two innermost frames of the user's code; in a
// hang, each stuck thread counts. Messages that differ only in digits, or that the file lists in
// `symptoms`, do not count.
//
// That warning has two limits. If one edit fixes the known bug, and makes the file's own run crash
// at another line of the same function, quorate assumes that the line has only shifted. And a known
// deadlock may raise it merely because other threads have queued at the lock.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

// Returns the messages of the runs that the known file `kept` covers, except the file's own message
// and those that it lists.
std::vector<std::string> other_messages(const KeptFailure& kept, const SweepResult& sweep);
// Returns the source lines at which the covered runs failed, except those of the file's own run.
std::vector<std::string> other_sources(const KeptFailure& kept, const SweepResult& sweep);

struct ProposedMatch {
  std::string file;
  std::string match;
};

// Returns a pattern for the key `match`, with which a known file would also cover this new failure,
// if the two resemble each other. Crashes do if their innermost function is the same; other
// failures do if their messages share several words in a row.
std::optional<ProposedMatch> proposed_match(const Failure& failure, const SweepResult& sweep);
// Like the above, for the failure that the replay of `kept` has shown.
std::optional<ProposedMatch> proposed_match(const KeptFailure& kept, const SweepResult& sweep);

// Returns proposed_match() as two lines, which must not be wrapped. Empty without a proposal.
std::string match_advice(const Failure& failure, const SweepResult& sweep);
std::string match_advice(const KeptFailure& kept, const SweepResult& sweep);

}  // namespace quorate::reports
