// The stories of a sweep's failures. A run that has failed in several ways has one for each.
#pragma once

#include <cstdint>

#include "reports/model/result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"

namespace quorate::sim {

// Makes the run again, for its story. If it passes this time, the story has the violation that was
// `seen`, with kNotAlone. If it has no verdict this time, the story has nothing but that violation.
// With `history`, the result includes the clients' history.
reports::ReplayResult story_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                               const Violated& seen, bool history);
// The same with fewer runs, where those are costly.
reports::ReplayResult story_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                               const RunResult& failed, bool history);

// If a costly run has lost a value, and was made without RunOptions::finds_cause_of_loss, repeats
// the run to set the cause in `failed`, and returns the story. Otherwise returns nothing.
std::optional<reports::ReplayResult> story_with_cause(const NodeKind& kind,
                                                      const Scenario& scenario, std::uint64_t seed,
                                                      RunResult& failed, bool history);

// Makes the paths relative, since a story may be merged on a machine that has the project
// elsewhere.
void use_project_paths(endings::Finding& finding);

// Adapts a run's `story` to `failure`, which is one of the run's failures_in(). Only a failure that
// is not known gets the kind's diagnosis, which takes many runs.
reports::ReplayResult story_about(const NodeKind& kind, const Scenario& scenario,
                                  const Violated& failure, bool is_known,
                                  reports::ReplayResult story);

}  // namespace quorate::sim
