// Which nodes of a cluster take writes while there are no faults, and how their keys are related.
#pragma once

#include <array>

#include "sim/harness/spec/node_set.h"

namespace quorate::sim {

struct ServingNodes {
  NodeSet asked = 0;  // the nodes that were tried
  // Those that confirm writes in turn, without a redirect. Empty unless there are two or more.
  NodeSet nodes = 0;
  NodeSet take_any_key = 0;  // those of `nodes` that are not shards
  NodeSet have_twin = 0;     // those of `nodes` that take exactly the same keys as another one
  // For each of `nodes`, by its number less one: the nodes that take none of its keys.
  std::array<NodeSet, kMaxNodes> rivals = {};

  NodeSet rivals_of(NodeId node) const { return rivals[node.value() - 1]; }
  friend bool operator==(const ServingNodes&, const ServingNodes&) = default;
};

}  // namespace quorate::sim
