// The end of a delay in a real run.
#pragma once

#include <algorithm>

#include "sim/program/real/host.h"

namespace quorate::sim::program::real {

// A deadline by the run's clock, which keeps the simulated order. That clock may be waiting for the
// very thing that is delayed, so a somewhat longer real time ends the delay, too.
class Deadline {
 public:
  Deadline(Time begin, Duration lasts) : begin_(begin), lasts_(lasts) {}

  // Returns the remaining time, which is zero or less once the deadline has passed.
  Duration left(Time now) {
    if (now < begin_) return begin_ + lasts_ - now;
    const Duration grace = std::min(lasts_ + lasts_, kLongestGrace);
    real_end_ = std::min(real_end_, real_now() + lasts_ + grace);
    return std::min(begin_ + lasts_ - now, real_end_ - real_now());
  }

 private:
  static constexpr Duration kLongestGrace = milliseconds(200);  // the most extra real time

  Time begin_;
  Duration lasts_;
  Time real_end_ = Time::never();
};

inline constexpr Duration kLongestPoll = milliseconds(5);

}  // namespace quorate::sim::program::real
