// The fixed faults of each Episode. Random faults seldom make a cluster send a snapshot, truncate a
// log or add a member, so the runs that discover call sites (tours.h) would miss that code.
//
// - catch_up: A node is away for half of the plan's window, while the leader gets each upkeep
//   action. So a snapshot is sent and installed.
// - failover: The leader is cut off amid writes, and comes back. A `transfer` follows. So a node is
//   elected, and a log is truncated.
// - new_member: A spare node is added and promoted, and a member is removed.
//
// Two more serve the search:
//
// - bare_quorum: A third copy hides that a node has lost a write. So a minority is away for the
//   whole window, and the other faults hit the nodes that remain. Then those lose power, and the
//   leader stays away while the minority returns.
// - rival: A leader that is cut off all at once has lost its lease before anybody stands. So one
//   node loses its link to the leader first, and stands while the others still follow. At the end
//   of the window they lose theirs, too, and one of them may restart.
#pragma once

#include <span>

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Appends the faults of the scenario's episode, for each role with several nodes. Returns the nodes
// that are away throughout the plan's window.
NodeSet add_episode(const Scenario& scenario, Plan& plan);

// Moves the faults that aim at an `absent` node to another node of its role.
void avoid_absent_nodes(const Scenario& scenario, const WorldSettings& world, NodeSet absent,
                        std::span<PlannedFault> faults);

}  // namespace quorate::sim
