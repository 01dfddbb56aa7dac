// How the parts of a sweep add up. Runs and shards are added by the same functions, and none of
// them depends on the order of the parts.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::sim {

void add_probe(reports::SweepResult& sum, const reports::Probe& part);
void add_observations(reports::SweepResult& sum, const reports::Observations& part);
void add_evidence(reports::SweepResult& sum, const reports::EvidenceByPromise& part);
void add_requests(reports::SweepResult& sum, const reports::RequestCount& part);
void add_together(reports::RunTogether& sum, const reports::RunTogether& part);
void add_longest(reports::LongestRun& sum, const reports::LongestRun& part);
void add_given_up(reports::GivenUp& sum, const reports::GivenUp& part);
// Keeps the run with the lowest seed for each key.
void add_warned_run(std::map<std::string, reports::WarnedRun>& sum, const std::string& key,
                    const reports::WarnedRun& run);
void add_fault_pair(reports::SweepResult& sum, const reports::FaultPair& part);
void add_joint_failures(reports::SweepResult& sum, const reports::JointFailures& part);

// Adds `part`, and returns the entry of `sum` that now includes it.
const reports::Failure& add_failure(reports::SweepResult& sum, const reports::Failure& part);

// Keeps only the items of `sum` that `part` has too. Used for lists of what never happened.
template <class Item>
void keep_common(std::vector<Item>& sum, const std::vector<Item>& part) {
  if (sum == part) return;
  std::erase_if(sum, [&part](const Item& item) {
    return std::find(part.begin(), part.end(), item) == part.end();
  });
}

// Returns whether failures[index] is to be explained and shrunk. Both take time, and a check that
// quotes a user's text may have any number of distinct failures. So the limit is the first 20
// failures of each check, or the first 500 failures of users' tests.
bool gets_story(const std::vector<reports::Failure>& failures, std::size_t index);

}  // namespace quorate::sim
