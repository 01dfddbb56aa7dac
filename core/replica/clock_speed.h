// The speed of a node's clock relative to the simulation's clock. It fits the node's timeouts,
// whatever they are, to the durations of a scenario.
#pragma once

#include <cstdint>

namespace quorate {

struct ClockSpeed {
  static constexpr std::int64_t kSame = 64;

  std::int64_t parts = kSame;  // the speed is parts / kSame; at least 1

  std::int64_t for_node(std::int64_t us) const { return us * parts / kSame; }
  // Returns the shortest simulated time in which the node's clock advances by `us`, which must be
  // positive.
  std::int64_t for_simulation(std::int64_t us) const {
    if (parts == kSame) return us;
    if (us / parts >= INT64_MAX / kSame) return INT64_MAX;
    return us / parts * kSame + (us % parts * kSame + parts - 1) / parts;
  }
};

}  // namespace quorate
