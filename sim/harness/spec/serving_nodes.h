// Which nodes of a cluster take writes while there are no faults, and how their keys are related.
#pragma once

#include <array>
#include <string>

#include "sim/harness/spec/node_set.h"

namespace quorate::sim {

struct ServingNodes {
  NodeSet asked = 0;  // the nodes that were tried
  // Those that confirm writes in turn, without a redirect. Empty unless there are two or more.
  NodeSet nodes = 0;
  NodeSet take_any_key = 0;  // those of `nodes` that have taken every key that was tried
  std::string key = {};      // one of those keys; empty unless keys may be overwritten
  NodeSet have_twin = 0;     // those of `nodes` that take exactly the same keys as another one
  // For each of `nodes`, by its number less one: the nodes that take none of its keys.
  std::array<NodeSet, kMaxNodes> rivals = {};

  bool do_all_take_any_key() const { return nodes != 0 && take_any_key == asked; }
  NodeSet rivals_of(NodeId node) const { return rivals[node.value() - 1]; }
  friend bool operator==(const ServingNodes&, const ServingNodes&) = default;
};

void members(auto& each, ServingNodes& of) {
  each.all_of(of, of.asked, of.nodes, of.take_any_key, of.key, of.have_twin, of.rivals);
}

}  // namespace quorate::sim
