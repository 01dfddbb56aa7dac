// Finds the thread suspensions (see Hold) that a failure depends on, for its report.
#pragma once

#include "reports/model/result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"

namespace quorate::sim {

// Repeats the run without each of the scenario's last few holds, and returns those without which it
// passes. Each Clue's `stack` ends with what the other threads did meanwhile. Makes no run if the
// scenario lists no holds.
std::vector<reports::Clue> needed_holds(const NodeKind& kind, const Scenario& scenario,
                                        std::uint64_t seed);

using ShowsFailure = std::function<bool(const RunResult&)>;

// Sets `to.holds` as needed_holds() would, and also `to.needed_holds`. A run that has only other
// failures counts as passed.
void add_needed_holds(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                      const ShowsFailure& shows_failure, reports::Violation& to);

}  // namespace quorate::sim
