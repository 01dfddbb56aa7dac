// Builds the story of each failure in a sweep: the few events that led to it. A run with several
// failures gets one story for each.
#pragma once

#include <cstdint>

#include "reports/model/result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"

namespace quorate::sim {

// Replays the run to get its story. If the replay passes, the story reports `seen`, with kNotAlone
// appended. If the replay has no verdict, the story contains only `seen`. With `history`, the
// result includes the clients' history.
reports::ReplayResult story_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                               const Violated& seen, bool history);
// Like the above, but uses the result `failed` to save replays if runs are expensive.
reports::ReplayResult story_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                               const RunResult& failed, bool history);

// Takes the place of a story that is not worth a replay: see outline_of().
reports::ReplayResult outline_about(const NodeKind& kind, const Scenario& scenario,
                                    std::uint64_t seed, const RunResult& failed);

// If a costly run has lost a value, and was made without RunOptions::finds_cause_of_loss, repeats
// the run to set the cause in `failed`, and returns the story. Otherwise returns nothing.
std::optional<reports::ReplayResult> story_with_cause(const NodeKind& kind,
                                                      const Scenario& scenario, std::uint64_t seed,
                                                      RunResult& failed, bool history);

// Returns a copy of a run's `story` with only those violations that story_about() needs for
// `failure`, since a run of a suite may have thousands. `story` is the same afterwards.
reports::ReplayResult copy_about(reports::ReplayResult& story, const Violated& failure);

// Adapts a run's `story` to `failure`, which is one of the run's failures_in(). Skips
// NodeKind::diagnose(), which takes many runs, if the failure is known.
reports::ReplayResult story_about(const NodeKind& kind, const Scenario& scenario,
                                  const Violated& failure, bool is_known,
                                  reports::ReplayResult story);

}  // namespace quorate::sim
