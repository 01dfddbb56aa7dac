// The runs that a folder of kept failures needs: trying a kept failure again, and shrinking.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/search/failure_file.h"
#include "sim/harness/search/nearby.h"
#include "sim/harness/search/sweep.h"

namespace quorate::sim {

// Return the entries of kept failures for a sweep's result, before the failures are run.
reports::KeptFailure kept_entry(const std::string& path, const FailureFile& file);
std::vector<reports::KeptFailure> kept_entries(const FailureFiles& folder);

// Returns the failure and the runs that `file` describes. The runs are left out if these nodes
// can't show the failure. Throws ScenarioError.
SoughtFailure sought_by(const NodeKind& kind, const std::string& path, const FailureFile& file);

// Makes the runs of each file and, if they do not show its failure, searches near them (nearby.h).
// Shrinks the run that fails unless the file has it already. `on_failure` gets the entries so far
// whenever one more fails the sweep. Throws ScenarioError if a shrunk scenario is not valid.
std::vector<reports::KeptFailure> run_kept(
    const NodeKind& kind, const FailureFiles& folder, const SweepOptions& options,
    const Doing& doing,
    const std::function<void(const std::vector<reports::KeptFailure>&)>& on_failure);

// Fills in `shrunk`, `message` and `is_rare` of the failures whose files will need them, and gives
// the result to `options.checkpoint` after each. An interrupt leaves the rest to a later sweep.
void shrink_failures(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                     reports::SweepResult& result, const SweepOptions& options, const Doing& doing);

// The time for shrinking all failures, and again for searching near them: half of the sweep's, or a
// second. Nothing: the sweep has no limit of time.
std::optional<std::int64_t> follow_up_us(const SweepOptions& options);

}  // namespace quorate::sim
