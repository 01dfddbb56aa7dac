// Which nodes of a world vote, by their own reports (Servers::voters).
#pragma once

#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

// The nodes' reports differ during a membership change. Only those from the leader and its voters
// count. If no leader reports, all reports count.
struct Voters {
  NodeSet among;  // the nodes of one role, or all
  NodeSet of_leader = 0;
  NodeSet of_all = 0;  // the nodes that vote in every report that counts
  NodeSet of_any = 0;  // the nodes that vote in any such report; empty: no node reports

  explicit Voters(const World& world, NodeSet role = kAllNodes) : among(role & world.nodes()) {
    const NodeId leader = world.who_leads(among);
    if (!leader.is_none()) of_all = of_any = of_leader = world.servers().voters(leader);
    for (const NodeId node : EachOf{among}) {
      if (node == leader || !world.is_up(node) || (of_leader != 0 && !contains(of_leader, node)))
        continue;
      const NodeSet reported = world.servers().voters(node);
      if (reported == 0) continue;
      of_all = of_any == 0 ? reported : of_all & reported;
      of_any |= reported;
    }
    if (of_any == 0) of_all = world.founders() & among;
  }

  // The best guess at the present configuration.
  NodeSet current() const { return of_leader != 0 ? of_leader : of_all; }
};

}  // namespace quorate::sim
