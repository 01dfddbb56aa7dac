// The peers and the links that a fault applies to, once its `node` and its `peer` are known.
#pragma once

#include "sim/harness/fault/fault.h"

namespace quorate::sim {

// Returns the nodes named by the fault's `node` or `sides`.
inline NodeSet named_by(const PlannedFault& fault) {
  return fault.node.is_none() ? fault.named_sides.nodes() : candidates_for(fault.node);
}

// Returns the nodes that the fault's `peer` can refer to, except those whose role excludes this
// kind of fault.
inline NodeSet peers_in(const World& world, const PlannedFault& fault) {
  return candidates_for(fault.peer) & exposed_to(world.roles(), fault.kind) & world.nodes();
}

template <class Act>
void each_peer(const World& world, const PlannedFault& fault, Act act) {
  for (const NodeId peer : EachOf{peers_in(world, fault) & ~candidates_for(fault.node)}) act(peer);
}

template <class Act>
void each_pair(const World& world, const PlannedFault& fault, Act act) {
  if (const NamedSides& sides = fault.named_sides; !sides.empty()) {
    for (const NodeId node : EachOf{sides.nodes()})
      for (const NodeId peer : EachOf{sides.nodes()})
        if (node < peer && sides.separate(node, peer)) act(node, peer);
    return;
  }
  const NodeSet side = fault.companions | candidates_for(fault.node);
  for (const NodeId peer : EachOf{peers_in(world, fault) & ~side})
    for (const NodeId node : EachOf{side}) act(node, peer);
}

// Calls act(from, to) for each link that the fault affects in `direction`.
template <class Act>
void each_link(const World& world, const PlannedFault& fault, Direction direction, Act act) {
  each_pair(world, fault, [&](NodeId node, NodeId peer) {
    if (direction != Direction::from_peer) act(node.value(), peer.value());
    if (direction != Direction::to_peer) act(peer.value(), node.value());
  });
}

}  // namespace quorate::sim
