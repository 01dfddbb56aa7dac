// The restarts and failovers that follow all other random faults of a run.
//
// A bug often leaves its damage where no client looks: on a disk whose node answers from memory, or
// on a follower. A restart makes each node read its disk, and a failover lets a follower answer.
#pragma once

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Appends the faults for `final_restart_percent` and `final_failovers` to the plan. They begin
// later than `after`, and are only of kinds that the scenario's `random_faults` can draw anyway.
void draw_final_faults(const Scenario& scenario, const Choice& choice, Time after, Plan& plan);

}  // namespace quorate::sim
