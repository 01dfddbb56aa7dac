// The roles of a cluster, such as a database and its API, and the faults that each has agreed to.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/harness/spec/fault_kinds.h"
#include "sim/harness/spec/node_set.h"
#include "sim/harness/spec/site.h"

namespace quorate::sim {

struct Tour;  // sim/harness/fault/tour.h

// What the nodes under test have agreed to. Random faults that they have not are never drawn, so
// one swarm serves all nodes.
struct Offers {
  std::vector<std::string> actions = {};
  std::map<FaultKind, std::string_view> without = {};  // each with the reason
  // A partition or a pause may also crash the next leader, in a scenario that draws no crashes.
  bool has_unnamed_crashes = true;
  bool has_power_losses = true;         // false: each drawn crash is a kill
  bool has_files = false;               // so a drawn damage_disk also draws `how`
  bool has_clients = true;              // false: the workload's requests are never sent
  bool rejoins = false;                 // a node that has left may be added again
  std::int64_t slowness_percent = 100;  // of their failover, against what the swarms expect
  bool may_keep_cache =
      true;  // with `has_files`: a restart after a failed sync need not be a reboot
  // These three come from NodeKind::fit(), and only a whole scenario has them.
  std::int64_t most_value_bytes = INT64_MAX;
  std::vector<Site> sites = {};                         // by name
  std::shared_ptr<const std::vector<Tour>> tours = {};  // that have shown the sites

  bool has_action(std::string_view name) const { return std::ranges::count(actions, name) > 0; }
  bool has_fault(FaultKind kind) const {
    return !without.contains(kind) && (kind != FaultKind::action || !actions.empty());
  }
  // Of a duration that is written into the code of a fault.
  std::int64_t slowed(std::int64_t duration) const { return duration * slowness_percent / 100; }
  friend bool operator==(const Offers&, const Offers&) = default;
};

// Nodes that do the same job. Leaders, majorities and budgets count within a role.
struct Role {
  std::string name;
  NodeSet nodes = 0;                 // consecutive ones
  NodeSet founders = 0;              // the others are spares
  std::uint32_t may_lose = 0;        // that many nodes, permanently
  std::uint32_t serves_without = 0;  // with more nodes lost or damaged, requests may fail
  bool has_leader = false;           // that the harness can see
  bool is_asked = false;             // by the clients; exactly one role is
  Offers offers = {};

  // From 1.
  std::uint32_t number_of(NodeId node) const { return node.value() - first_of(nodes).value() + 1; }
  std::string name_of(NodeId node) const { return name + '-' + std::to_string(number_of(node)); }
  friend bool operator==(const Role&, const Role&) = default;
};

// In the order of their nodes. Empty: all nodes are peers.
using Roles = std::span<const Role>;

// Requires that one of them has that node.
inline const Role& role_of(Roles roles, NodeId node) {
  while (!contains(roles.front().nodes, node)) roles = roles.subspan(1);
  return roles.front();
}

// The nodes of the roles for which `is` holds; kAllNodes if there are no roles.
NodeSet nodes_where(Roles roles, const auto& is) {
  NodeSet nodes = roles.empty() ? kAllNodes : 0;
  for (const Role& role : roles) nodes |= is(role) ? role.nodes : 0;
  return nodes;
}
inline NodeSet asked_nodes(Roles roles) {
  return nodes_where(roles, [](const Role& role) { return role.is_asked; });
}
inline NodeSet exposed_to(Roles roles, FaultKind kind) {
  return nodes_where(roles, [kind](const Role& role) { return role.offers.has_fault(kind); });
}

}  // namespace quorate::sim
