// Makes the runs of saved failures, and so gives each file its KeptOutcome.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/saved/kept_entries.h"
#include "sim/harness/search/nearby.h"
#include "sim/harness/search/sweep.h"

namespace quorate::sim {

// Returns the failure and the runs that `file` describes. The runs are left out if these nodes
// can't show the failure. Throws ScenarioError.
SoughtFailure sought_by(const NodeKind& kind, const std::string& path, const FailureFile& file);

// Replays each file's run and, if the failure does not recur, searches similar runs (nearby.h).
// A file needs no search while the run of another file of its group fails.
// Shrinks the file's own run if it fails and was never shrunk. Calls `on_failure` with the entries
// so far whenever another one fails the sweep. Throws ScenarioError for an invalid shrunk scenario.
std::vector<reports::KeptFailure> run_kept(
    const NodeKind& kind, const FailureFiles& folder, const SweepOptions& options,
    const Doing& doing,
    const std::function<void(const std::vector<reports::KeptFailure>&)>& on_failure);

}  // namespace quorate::sim
