// The fixed faults of each Episode. Random faults seldom make a cluster send a snapshot, truncate a
// log or add a member, so the runs that discover call sites (tours.h) would miss that code.
//
// - catch_up: A node is away for half of the plan's window, while the leader gets each upkeep
//   action. So a snapshot is sent and installed.
// - failover: The leader is cut off amid writes, and comes back. A `transfer` follows. So a node is
//   elected, and a log is truncated.
// - new_member: A spare node is added and promoted, and a member is removed.
#pragma once

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Appends the faults of the scenario's episode, for each role with several nodes. They are over
// well within the plan's window, and the cluster has the rest of it to finish the task.
void add_episode(const Scenario& scenario, Plan& plan);

}  // namespace quorate::sim
