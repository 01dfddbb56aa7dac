// What time is it on this machine, for one turn of the loop?
//
// CLOCK_MONOTONIC in microseconds: it never goes back, and no administrator sets it. now() stands
// still until the loop looks again, once a turn.
#pragma once

#include <quorate/env.h>

#include <ctime>

namespace quorate {

// What the clock on the wall shows, within a turn too.
inline Time moment(clockid_t clock = CLOCK_MONOTONIC) {
  timespec time{};
  clock_gettime(clock, &time);
  return Time(std::int64_t{time.tv_sec} * 1'000'000 + time.tv_nsec / 1000);
}

class MonotonicClock final : public Clock {
 public:
  MonotonicClock() { look(); }

  Time now() const override { return now_; }
  Duration wall_clock() const override { return moment(CLOCK_REALTIME) - Time(); }

  // For the loop, at the beginning of a turn.
  void look() { now_ = moment(); }

 private:
  Time now_;
};

}  // namespace quorate
