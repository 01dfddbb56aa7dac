// What a report says about the reach of a known file: what it has covered, and what it could.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

// Returns the messages of the runs that a known file has covered, except the message that it has
// recorded and those that it lists.
std::vector<std::string> other_messages(const KeptFailure& kept, const SweepResult& sweep);
// Returns the lines of source at which those runs have failed, where they are not those of the
// file's own run.
std::vector<std::string> other_sources(const KeptFailure& kept, const SweepResult& sweep);

struct ProposedMatch {
  std::string file;
  std::string match;
};

// Returns a `match` with which a known file would also cover this new failure, if the two resemble
// each other. Crashes do if their innermost function is the same; other failures do if their
// messages share several words in a row.
std::optional<ProposedMatch> proposed_match(const Failure& failure, const SweepResult& sweep);
// The same for the failure in the run of a kept file.
std::optional<ProposedMatch> proposed_match(const KeptFailure& kept, const SweepResult& sweep);

// Returns that proposal as two lines, which must not be wrapped. Empty without a proposal.
std::string match_advice(const Failure& failure, const SweepResult& sweep);
std::string match_advice(const KeptFailure& kept, const SweepResult& sweep);

}  // namespace quorate::reports
