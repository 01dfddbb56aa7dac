// Sets of nodes, and placeholder ids with which a fault can name a group, the leader and so on.
#pragma once

#include <bit>
#include <cstdint>

#include "core/base/ids.h"

namespace quorate::sim {

inline constexpr std::uint32_t kMaxNodes = 16;
// The maximum cluster size for the store and for linked replicas.
inline constexpr std::uint32_t kMaxPeers = 7;

using NodeSet = std::uint32_t;
inline constexpr NodeSet kAllNodes = ~NodeSet();

constexpr NodeSet bit(NodeId node) { return NodeSet{1} << (node.value() - 1); }
constexpr NodeSet first_nodes(std::uint32_t count) { return (NodeSet{1} << count) - 1; }
constexpr bool contains(NodeSet set, NodeId node) { return (set & bit(node)) != 0; }
constexpr std::uint32_t count_of(NodeSet set) {
  return static_cast<std::uint32_t>(std::popcount(set));
}
// Requires that `set` is not empty.
constexpr NodeId first_of(NodeSet set) {
  return NodeId(static_cast<std::uint32_t>(std::countr_zero(set)) + 1);
}
// Returns the `nth` node of `set`, counting from 0 and wrapping around. `set` must not be empty.
constexpr NodeId nth_of(NodeSet set, std::uint64_t nth) {
  for (nth %= count_of(set); nth > 0; --nth) set &= set - 1;
  return first_of(set);
}

// For a loop over the nodes of a set, in their order.
struct EachOf {
  NodeSet rest;

  EachOf begin() const { return *this; }
  static EachOf end() { return {0}; }
  NodeId operator*() const { return first_of(rest); }
  void operator++() { rest &= rest - 1; }
  bool operator==(const EachOf&) const = default;
};

// Stands for the node that leads when a fault is injected.
inline constexpr NodeId kWhoLeads{1000};
// Stands for the node that did what a fault was waiting for.
inline constexpr NodeId kWhoActed{1001};
// Stands for one of the nodes that have written to their disks when a fault is injected.
inline constexpr NodeId kWhoWrites{1002};
// Placeholders for a fault's `peer`. kPartner is a node that has exchanged bytes with the fault's
// `node` so far, and kPartnersRole is the whole role of such a node.
inline constexpr NodeId kPartner{1003}, kPartnersRole{1004};

// These stand for all nodes of a set, and for the leader among them. The set is in the low bits.
constexpr NodeId group_of(NodeSet set) {
  return set == kAllNodes ? NodeId() : NodeId(1U << kMaxNodes | set);
}
constexpr NodeId leader_among(NodeSet set) {
  return set == kAllNodes ? kWhoLeads : NodeId(2U << kMaxNodes | set);
}
constexpr bool means_group(NodeId id) { return id.value() >> kMaxNodes == 1; }
constexpr bool means_leader(NodeId id) { return id == kWhoLeads || id.value() >> kMaxNodes == 2; }
constexpr bool means_partner(NodeId id) { return id == kPartner || id == kPartnersRole; }
// Returns the nodes to which `id` may resolve. NodeId() may resolve to any node.
constexpr NodeSet candidates_for(NodeId id) {
  if (id.value() >> kMaxNodes != 0) return id.value() & first_nodes(kMaxNodes);
  return id.is_none() || id >= kWhoLeads ? kAllNodes : bit(id);
}

}  // namespace quorate::sim
