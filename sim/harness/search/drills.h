// Makes the drills of a sweep that has found nothing (sim/docs/drills.md).
#pragma once

#include <vector>

#include "reports/model/drill.h"
#include "sim/harness/run/prepared.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/known_failures.h"

namespace quorate::sim {

// Each drill is an ordinary run of its scenario, with a few seeds until a check notices it. A
// `known` failure counts if no seed shows another. The result is void if the jobs are interrupted.
std::vector<reports::Drill> make_drills(const NodeKind& kind, std::vector<PlannedDrill> planned,
                                        const KnownFailures& known, const Jobs& jobs);

}  // namespace quorate::sim
