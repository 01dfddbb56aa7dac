// Runs the drills of a sweep that has found no failure so far. A drill breaks the system on
// purpose, to test whether a check notices (sim/docs/reference/verdicts.md).
//
// A drill is tried with up to four seeds. If the system has a `client`, a drill that must be
// noticed counts only if that is through its requests: if only `finally`, `agree` or
// `eventually_up` notices it, the client cannot be talking to the nodes.
#pragma once

#include <vector>

#include "reports/model/drill.h"
#include "sim/harness/run/prepared.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/saved/known_failures.h"
#include "sim/harness/search/deadline.h"

namespace quorate::sim {

// Runs each drill's scenario with a few seeds, until a check fails. A `known` failure counts only
// if no seed shows a different one. The result is meaningless if the jobs are interrupted. A drill
// that the deadline cuts short is reported as not made.
std::vector<reports::Drill> make_drills(const NodeKind& kind, std::vector<PlannedDrill> planned,
                                        const KnownFailures& known, const Jobs& jobs,
                                        const Deadline& deadline);

}  // namespace quorate::sim
