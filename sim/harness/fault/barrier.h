// A partition between two groups of nodes that lasts until further notice.
//
// A link's partition can't be called off, so it is imposed for a short time and renewed.
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/harness/world/per_node.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

// A node that is on neither side reaches both.
struct Sides {
  NodeSet one = 0;
  NodeSet other = 0;

  bool separates(NodeId a, NodeId b) const {
    return (contains(one, a) && contains(other, b)) || (contains(other, a) && contains(one, b));
  }
};

class Barrier {
 public:
  const Sides& sides() const { return sides_; }

  // Changes the sides to `to`. For each pair of nodes that can reach each other again, the delayed
  // messages are lost if `is_lost()` returns true.
  void move(World& world, Sides to, const auto& is_lost) {
    for (std::uint32_t a = 1; a <= world.node_count(); ++a)
      for (std::uint32_t b = a + 1; b <= world.node_count(); ++b)
        if (sides_.separates(NodeId(a), NodeId(b)) && !to.separates(NodeId(a), NodeId(b)) &&
            is_lost())
          world.cut(NodeId(a), NodeId(b));
    sides_ = to;
  }

  // Blocks the links. To be called after each move(), and when `alarm` goes off, until `until`.
  void hold(World& world, Time until, std::uint32_t alarm) {
    constexpr Duration kLease = milliseconds(15);
    if (world.now() >= renew_at_) {
      renew_at_ = std::min(until, world.now() + kLease);
      world.set_alarm(renew_at_, alarm);
    }
    for (Party from = 1; from <= world.node_count(); ++from)
      for (Party to = 1; to <= world.node_count(); ++to) {
        Time& blocked_until = world.link(from, to).blocked_until;
        // Block beyond the renewal, which may run after an arrival of the same instant.
        if (sides_.separates(NodeId(from), NodeId(to)))
          blocked_until = std::max(blocked_until, renew_at_ + microseconds(1));
      }
  }

 private:
  Sides sides_;
  Time renew_at_;
};

}  // namespace quorate::sim
