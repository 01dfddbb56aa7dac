// The cuts, restarts and failovers that follow all other random faults of a run.
//
// A bug often leaves its damage where no client looks: on a disk whose node answers from memory, or
// on a follower. Cutting its connections makes a node report its state to its peers again, a
// restart makes it read its disk, and a failover lets a follower answer.
//
// The next write of a key would repair such damage unnoticed. So the variation `read_back` of
// sim/swarms/shapes.json combines these faults with two more keys. With `workload.active_keys` the
// writes move through the keys, so that values of every age remain, and with `reads_at_end` every
// key is read. A swarm may override that variation. The runs of tours.h do not use it.
#pragma once

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Appends the faults for `final_cut_percent`, `final_restart_percent` and `final_failovers` to the
// plan. They begin later than `after`, and use only kinds of fault that the nodes support. Returns
// the time until which the clients must keep writing, or time 0.
Time draw_final_faults(const Scenario& scenario, const Choice& choice, Time after, Plan& plan);

}  // namespace quorate::sim
