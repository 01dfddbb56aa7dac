// What the file of a saved failure contains after a sweep. failure_folder.h decides which files
// there are.
#pragma once

#include <optional>

#include "reports/model/sweep_result.h"
#include "sim/harness/saved/failure_file.h"

namespace quorate::sim {

// Returns a new file for a failure that the seeds of the sweep have found.
FailureFile file_of(const reports::Failure& failure, const reports::SweepResult& result);

// Returns a new file for the run that the search near `searched` has found; `kept` is the entry of
// `searched`. Returns nothing if a stored result lacks the failure's signature.
// REQUIRES: the outcome of `kept` is fails_nearby.
std::optional<FailureFile> file_of_similar_run(const FailureFile& searched,
                                               const reports::KeptFailure& kept,
                                               const reports::SweepResult& result);

// Returns `file` with its present group, rates and mark as fixed. Its run changes only by a shrink.
// REQUIRES: the state of `kept` is decided.
FailureFile updated(FailureFile file, const reports::KeptFailure& kept,
                    const reports::SweepResult& result);

struct FirstFailure {
  FailureFile file;                            // has the run of `run`
  const reports::ReplayResult* run = nullptr;  // points into the sweep's result
};

// Returns the first failure that fails the sweep, if any. `files` are the failure files from before
// the sweep.
std::optional<FirstFailure> first_failure_of(const reports::SweepResult& result,
                                             const FailureFiles& files);

}  // namespace quorate::sim
