#include "sim/harness/fault/peer_groups.h"

namespace quorate::sim {

std::vector<PeerGroup> peer_groups(const Scenario& scenario, const WorldSettings& world) {
  if (scenario.roles.empty()) {
    const NodeSet founders = first_nodes(world.nodes - world.spares);
    return {{.offers = &scenario.offers,
             .founders = founders,
             .spares = first_nodes(world.nodes) & ~founders}};
  }
  std::vector<PeerGroup> groups;
  groups.reserve(scenario.roles.size());
  for (const Role& role : scenario.roles)
    groups.push_back({.offers = &role.offers,
                      .nodes = role.nodes,
                      .founders = role.founders,
                      .spares = role.nodes & ~role.founders,
                      .leader = role.has_leader ? leader_among(role.nodes) : first_of(role.nodes)});
  return groups;
}

}  // namespace quorate::sim
