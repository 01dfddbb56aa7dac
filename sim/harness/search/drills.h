// Runs the drills of a sweep that has found no failure so far. A drill breaks the system on
// purpose, to test whether a check notices (sim/docs/verdicts.md).
#pragma once

#include <vector>

#include "reports/model/drill.h"
#include "sim/harness/run/prepared.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/deadline.h"
#include "sim/harness/search/known_failures.h"

namespace quorate::sim {

// Runs each drill's scenario with a few seeds, until a check fails. A `known` failure counts only
// if no seed shows a different one. The result is meaningless if the jobs are interrupted. A drill
// that the deadline cuts short is reported as not made.
std::vector<reports::Drill> make_drills(const NodeKind& kind, std::vector<PlannedDrill> planned,
                                        const KnownFailures& known, const Jobs& jobs,
                                        const Deadline& deadline);

}  // namespace quorate::sim
