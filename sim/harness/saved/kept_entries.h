// The entries of saved failures in the result of a sweep.
#pragma once

#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/saved/failure_file.h"

namespace quorate::sim {

// Returns the place under which a sweep counts the failures that a known file's `match` accepts.
std::string place_of_match(const std::string& match, const std::string& role);

// Return the entries as they are before the files are run.
reports::KeptFailure kept_entry(const std::string& path, const FailureFile& file);
std::vector<reports::KeptFailure> kept_entries(const FailureFiles& folder);

// Adds the entry to `sum.kept`, or joins it with another shard's entry for the same file. A
// saved failure counts as failing if it fails in any shard.
void add_kept(reports::SweepResult& sum, const reports::KeptFailure& part);

// Returns whether the file itself has a run that fails, shrunk or unshrunk. Every sweep makes both,
// whatever its commit and its time limit.
bool has_failing_run(const reports::KeptFailure& kept);

}  // namespace quorate::sim
