// One value for each node of a simulated cluster.
#pragma once

#include <array>
#include <cstdint>

#include "core/base/ids.h"
#include "sim/harness/world/pipe.h"

namespace quorate::sim {

template <class T, std::size_t kMost = kMaxNodes>
struct PerNode : std::array<T, kMost> {
  T& operator[](NodeId node) { return this->data()[node.value() - 1]; }
  const T& operator[](NodeId node) const { return this->data()[node.value() - 1]; }
};

// A smaller array for the store and for replicas, whose runs are so short that the time to clear
// these arrays matters.
template <class T>
using PerPeer = PerNode<T, kMaxPeers>;

}  // namespace quorate::sim
