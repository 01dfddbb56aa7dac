// Schedules a periodic task during long work: often at first, and later once a minute.
#pragma once

#include <algorithm>
#include <cstdint>

namespace quorate::sim {

class Pace {
 public:
  // `shortest_us`, at most a minute, is the time until the first turn and between the early ones.
  explicit Pace(std::int64_t shortest_us) : shortest_us_(shortest_us), next_us_(shortest_us) {}

  // Returns whether a turn is due, and if so, schedules the next one.
  bool is_due(std::int64_t elapsed_us) {
    if (elapsed_us < next_us_) return false;
    next_us_ = elapsed_us + std::clamp(elapsed_us / 4, shortest_us_, kLongestUs);
    return true;
  }

 private:
  static constexpr std::int64_t kLongestUs = 60'000'000;

  std::int64_t shortest_us_;
  std::int64_t next_us_;
};

}  // namespace quorate::sim
