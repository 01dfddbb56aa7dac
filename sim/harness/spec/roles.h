// The roles of a cluster, such as a database and its API, and the faults that each role accepts.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/harness/spec/fault_kinds.h"
#include "sim/harness/spec/node_set.h"
#include "sim/harness/spec/serving_nodes.h"
#include "sim/harness/spec/site.h"

namespace quorate::sim {

struct Tour;  // sim/harness/fault/tour.h

// The faults and actions that the nodes under test accept. Other random faults are never drawn, so
// one swarm serves all nodes.
struct Offers {
  std::vector<std::string> actions = {};
  std::map<FaultKind, std::string_view> without = {};  // the refused faults, with the reasons
  // If true, a partition or pause may crash the next leader even if the scenario draws no crashes.
  bool has_unnamed_crashes = true;
  bool has_power_losses = true;         // false: each drawn crash is a kill
  bool has_files = false;               // if so, a drawn damage_disk also draws `how`
  bool has_clients = true;              // false: the workload's requests are never sent
  bool rejoins = false;                 // a node that has left may be added again
  std::int64_t slowness_percent = 100;  // the nodes' failover time, relative to the swarms'
  bool may_keep_cache =
      true;  // with `has_files`: a restart after a failed sync need not be a reboot
  // The next six fields are set by NodeKind::fit(), in Scenario::offers but not in a Role.
  std::int64_t most_value_bytes = INT64_MAX;
  NodeSet applying_nodes = 0;  // those that report new entries in a run without faults
  // By a name that the kind gives to the size and the settings of a cluster.
  std::map<std::string, ServingNodes> serving_nodes = {};
  std::vector<Site> sites = {};                         // sorted by name
  std::shared_ptr<const std::vector<Tour>> tours = {};  // the runs that discovered `sites`
  std::vector<std::uint64_t> harmless_signs = {};       // see Coverage::harmless_signs

  bool has_action(std::string_view name) const { return std::ranges::contains(actions, name); }
  bool has_fault(FaultKind kind) const {
    return !without.contains(kind) && (kind != FaultKind::action || !actions.empty());
  }
  // Scales a duration that is hard-coded in a fault by `slowness_percent`.
  std::int64_t slowed(std::int64_t duration) const { return duration * slowness_percent / 100; }
  friend bool operator==(const Offers&, const Offers&) = default;
};

// Nodes that do the same job. Each role has its own leader, majority and limit on lost nodes.
struct Role {
  std::string name;
  NodeSet nodes = 0;                 // their ids are consecutive
  NodeSet founders = 0;              // the initial members; the other nodes are spares
  std::uint32_t may_lose = 0;        // how many nodes may be lost permanently
  std::uint32_t serves_without = 0;  // with more nodes lost or damaged, requests may fail
  bool has_leader = false;           // the role has a leader that the harness can see
  bool is_asked = false;             // clients send to this role; true for exactly one role
  Offers offers = {};

  // Returns the node's number within this role, from 1.
  std::uint32_t number_of(NodeId node) const { return node.value() - first_of(nodes).value() + 1; }
  std::string name_of(NodeId node) const { return name + '-' + std::to_string(number_of(node)); }
  friend bool operator==(const Role&, const Role&) = default;
};

// A cluster's roles, in the order of their nodes. Empty if all nodes are peers.
using Roles = std::span<const Role>;

// Requires that one of `roles` has `node`.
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
