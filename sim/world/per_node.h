// One value, or one bit, for each node of a simulated cluster.
#pragma once

#include <array>
#include <bit>
#include <cstdint>

#include "core/base/ids.h"
#include "sim/world/pipe.h"

namespace quorate::sim {

template <class T>
struct PerNode : std::array<T, kFirstClient - 1> {
  T& operator[](NodeId node) { return this->data()[node.value() - 1]; }
  const T& operator[](NodeId node) const { return this->data()[node.value() - 1]; }
};

using NodeSet = std::uint32_t;
constexpr NodeSet bit(NodeId node) { return NodeSet{1} << (node.value() - 1); }
constexpr bool contains(NodeSet set, NodeId node) { return (set & bit(node)) != 0; }
// Requires that it is not empty.
constexpr NodeId first_of(NodeSet set) {
  return NodeId(static_cast<std::uint32_t>(std::countr_zero(set)) + 1);
}

}  // namespace quorate::sim
