#include "sim/store/check/promises.h"

#include <algorithm>

namespace quorate::sim {

void Promises::damaged(NodeId victim, std::span<const NodeId> nodes, const PerPeer<DiskLog>& logs) {
  const auto durable_at = [&logs](NodeId node) {
    return logs[node].generation_is_durable() ? logs[node].generation() : Generation();
  };
  went_down(victim);
  Generation known;
  for (const NodeId node : nodes) known = std::max(known, durable_at(node));
  release(victim, known);

  OfNode& own = nodes_[victim];
  own.witnesses = 0;
  for (const NodeId node : nodes) {
    if (node == victim) continue;
    if (durable_at(node) >= own.binding.generation) own.witnesses |= bit(node);
    OfNode& other = nodes_[node];
    if (durable_at(victim) < other.binding.generation) other.witnesses &= ~bit(victim);
    if (other.witnesses == 0) release(node, logs[node].generation());
  }
}

void Promises::release(NodeId node, Generation generation) {
  OfNode& own = nodes_[node];
  if (generation < own.binding.generation) own.newest = own.binding = {generation, NodeId()};
}

}  // namespace quorate::sim
