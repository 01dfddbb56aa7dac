// The sets of nodes that replicate each other, for faults that act on such a set as a whole.
#pragma once

#include <vector>

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// One role, or the whole cluster if the scenario has no roles.
struct PeerGroup {
  const Offers* offers = nullptr;  // points into the scenario
  NodeSet nodes = kAllNodes;
  NodeSet founders = 0;
  NodeSet spares = 0;
  NodeId leader = kWhoLeads;  // the first node, if the harness can't see a role's leader
};

std::vector<PeerGroup> peer_groups(const Scenario& scenario, const WorldSettings& world);

}  // namespace quorate::sim
