// The sides of a partition that a scenario names in the key `sides`.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>

#include "sim/harness/spec/node_set.h"

namespace quorate::sim {

class NamedSides {
 public:
  // Adds a side, unless it is empty. Requires that none of its nodes is on another side.
  void add(NodeSet side) {
    if (side != 0) sides_.at(count_++) = static_cast<std::uint16_t>(side);
  }

  bool empty() const { return count_ == 0; }
  // Returns the NodeSet of each side.
  std::span<const std::uint16_t> all() const { return {sides_.data(), count_}; }
  // Returns the nodes that are on any side.
  NodeSet nodes() const {
    NodeSet named = 0;
    for (const NodeSet side : all()) named |= side;
    return named;
  }
  // Returns whether the two nodes are on different sides. A node on no side reaches all others.
  bool separate(NodeId one, NodeId other) const {
    return contains(nodes(), other) && std::ranges::any_of(all(), [=](NodeSet side) {
             return contains(side, one) && !contains(side, other);
           });
  }

 private:
  static_assert(kMaxNodes <= 16, "a side has 16 bits, since each run copies its faults");

  std::array<std::uint16_t, kMaxNodes> sides_{};
  std::uint8_t count_ = 0;
};

}  // namespace quorate::sim
