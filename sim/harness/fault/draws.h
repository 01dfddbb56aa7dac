// A sequence of random numbers for a fault that keeps making decisions while it is active.
#pragma once

#include <cstdint>

#include "sim/harness/world/world.h"

namespace quorate::sim {

class Draws {
 public:
  // `key` selects the sequence, and is one of the fault's own durations. The fault's index in the
  // plan would not do, since it changes when `shrink` drops another fault.
  Draws(Purpose purpose, Duration key)
      : purpose_(purpose), whom_(static_cast<std::uint64_t>(key.us())) {}

  std::uint32_t below(const World& world, std::uint64_t bound) {
    return static_cast<std::uint32_t>(world.choice().below(bound, purpose_, whom_, count_++));
  }
  bool percent(const World& world, std::uint32_t chance) { return below(world, 100) < chance; }
  std::uint64_t count() const { return count_; }

 private:
  Purpose purpose_;
  std::uint64_t whom_;
  std::uint64_t count_ = 0;
};

}  // namespace quorate::sim
