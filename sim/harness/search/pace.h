// Schedules a periodic task during long work: often at first, and later once a minute.
#pragma once

#include <algorithm>
#include <cstdint>

namespace quorate::sim {

class Pace {
 public:
  // `shortest_us` is the initial delay and the minimum interval. It must not exceed a minute.
  explicit Pace(std::int64_t shortest_us) : shortest_us_(shortest_us), next_us_(shortest_us) {}

  // Returns whether the task is due and, if so, schedules its next execution.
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
