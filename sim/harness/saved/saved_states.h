// Decides the state of each saved failure after a sweep. The first row that applies counts.
//
//   state            when
//   new              this sweep has written the file
//   still failing    its own run fails, or a similar run does; or the seeds have met its group,
//   failing again      and no other file shows that. "Again" if the file was marked as fixed.
//   not run          its own run was not made, was skipped, or has no verdict
//   changed          another file of its group fails
//   still fixed      it was marked as fixed
//   changed          other shards have the rest of its search; or that was cut short, and
//                      all sweeps together have had too few similar runs
//   fixed            otherwise
#pragma once

#include <cstdint>

#include "reports/model/sweep_result.h"
#include "sim/harness/saved/failure_file.h"

namespace quorate::sim {

// So many passing runs would all but surely have met a failure of one run in ten.
inline constexpr std::uint64_t kEnoughSimilarRuns = 32;
// A known failure that is rarer needs more, up to this. A search tries as many, unless runs are
// long.
inline constexpr std::uint64_t kMostSimilarRuns = 1500;

// An edit may move a failure into another group, as when its line shifts. A file whose run fails
// notices that by itself. This gives the new group to the entries of the files that pass, which
// would otherwise look fixed, and of those that were not run, if their group has moved. `files` are
// those from before the sweep.
void follow_moved_failures(const FailureFiles& files, reports::SweepResult& result);

// Sets all that reports need: the links, the resemblances, and each `state` and `failing_file`.
void decide_states(reports::SweepResult& result);

}  // namespace quorate::sim
