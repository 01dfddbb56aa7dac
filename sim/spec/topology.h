// The shape of a cluster: how its nodes are counted and named, and which may lead.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

// Stands for the node that leads when a fault strikes.
inline constexpr NodeId kWhoLeads{1000};
// Stands for the node that did what a fault was waiting for.
inline constexpr NodeId kWhoActed{1001};

struct Topology {
  Range ClusterSpec::*size;  // the key that says how large the cluster is
  std::string_view noun;     // what that key counts: they are named noun-1, noun-2, ...
  NodeId leader;             // what the name "leader" means

  constexpr bool has_fixed_leader() const { return leader != kWhoLeads; }
  // The nodes that `size` does not count.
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
    if (node == leader) return has_fixed_leader() ? "leader" : "the leader";
    return std::string(noun) + '-' + std::to_string(node.value() - uncounted());
  }
  // None for an unknown name.
  constexpr NodeId node_named(std::string_view name) const {
    if (name == "leader") return leader;
    if (name == "actor") return kWhoActed;
    if (name.size() != noun.size() + 2 || !name.starts_with(noun) || name[noun.size()] != '-' ||
        name.back() < '1' || name.back() > '9')
      return {};
    return NodeId(static_cast<std::uint32_t>(name.back() - '0') + uncounted());
  }
};

inline constexpr Topology kWithFixedLeader{&ClusterSpec::followers, "follower", NodeId(1)};
inline constexpr Topology kWithElections{&ClusterSpec::nodes, "node", kWhoLeads};

inline const Topology& topology_of(const Scenario& scenario) {
  return scenario.elects ? kWithElections : kWithFixedLeader;
}

}  // namespace quorate::sim
