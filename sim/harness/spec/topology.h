// The shape of a cluster: how its nodes are counted and named, and which may lead.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

struct Topology {
  Range ClusterSpec::*size;  // the key that says how large the cluster is
  std::string_view noun;     // what `size` counts; nodes are named noun-1, noun-2, ...
  NodeId leader;             // what the name "leader" means
  Roles roles = {};          // if not empty, nodes are named after their roles

  constexpr bool has_fixed_leader() const { return leader != kWhoLeads; }
  // Returns the number of nodes that `size` does not count: 1 for a fixed leader.
  constexpr std::uint32_t uncounted() const { return has_fixed_leader() ? 1 : 0; }
  constexpr std::uint32_t most_nodes(const ClusterSpec& cluster) const {
    return static_cast<std::uint32_t>((cluster.*size).max) + uncounted();
  }

  constexpr bool may_lead(NodeId node) const { return !has_fixed_leader() || node == leader; }
  constexpr bool may_follow(NodeId node) const { return node != leader; }
  constexpr bool are_connected(NodeId a, NodeId b) const {
    return a != b && (may_lead(a) || may_lead(b));
  }

  std::string name_of(NodeId node) const {
    if (node.is_none()) return "somebody";
    for (const Role& role : roles) {
      if ((candidates_for(node) & ~role.nodes) != 0) continue;
      if (means_group(node)) return role.name;
      return means_leader(node) ? role.name + "-leader" : role.name_of(node);
    }
    if (node == kWhoWrites) return "writer";
    if (means_partner(node)) return node == kPartner ? "a partner" : "a partner's role";
    if (node == leader) return has_fixed_leader() ? "leader" : "the leader";
    return std::string(noun) + '-' + std::to_string(node.value() - uncounted());
  }
  // Returns NodeId() if the name is unknown.
  NodeId node_named(std::string_view name) const {
    if (name == "leader") return roles.empty() ? leader : leader_among(asked_nodes(roles));
    if (name == "actor") return kWhoActed;
    for (const Role& role : roles) {
      for (const NodeId id :
           {group_of(role.nodes), leader_among(role.nodes), kWhoWrites, kPartner, kPartnersRole})
        if (name == name_of(id)) return id;
      if (const std::uint32_t number = number_in(name, role.name, count_of(role.nodes)))
        return nth_of(role.nodes, number - 1);
    }
    const std::uint32_t number = roles.empty() ? number_in(name, noun, kMaxNodes) : 0;
    return NodeId(number == 0 ? 0 : number + uncounted());
  }

 private:
  // The N of "stem-N", from 1 to `most`; otherwise 0.
  static std::uint32_t number_in(std::string_view name, std::string_view stem, std::uint32_t most) {
    if (!name.starts_with(stem) || !name.substr(stem.size()).starts_with('-')) return 0;
    for (std::uint32_t number = 1; number <= most; ++number)
      if (name.substr(stem.size() + 1) == std::to_string(number)) return number;
    return 0;
  }
};

inline constexpr Topology kWithFixedLeader{&ClusterSpec::followers, "follower", NodeId(1)};
inline constexpr Topology kWithElections{&ClusterSpec::nodes, "node", kWhoLeads};

// The result points to the scenario's roles, so `scenario` must outlive it.
inline Topology topology_of(const Scenario& scenario) {
  Topology topology = scenario.elects ? kWithElections : kWithFixedLeader;
  topology.roles = scenario.roles;
  return topology;
}

}  // namespace quorate::sim
