// Distinguishes a thread that busy-waits from one that merely makes many system calls.
//
// A busy wait would take a million calls per simulated second. So the simulator skips time for such
// a thread: it inserts ever longer sleeps (*naps*) between the thread's calls, while the other
// threads run as usual.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <cstdint>

namespace quorate::sim::program {

// What a thread did in its last step.
enum class Activity : std::uint8_t {
  progress,  // transferred bytes, or got something new
  idle,      // read the clock, looked at a file, or printed a line
  poll,      // checked for an event, or yielded
  pause,     // executed the instruction PAUSE
  loop,      // ran one iteration of a loop without a system call
};

class Idleness {
 public:
  // Naps begin after this many consecutive calls without progress.
  static constexpr std::int64_t kFreeCalls = 100'000;
  // Naps also begin after this many polls. Each microsecond spent blocked cancels one poll.
  static constexpr std::int64_t kFreePolls = 30'000;
  static constexpr Duration kLongestNap = milliseconds(1);

  void has_waited(Time from, Time to) {
    polls_ -= std::min(polls_, (to - from).us());
    in_a_row_ = 0;
    busy_us_ = 0;
  }
  // Adds real processor time, and returns the sum since the thread last waited. The sum also
  // restarts after kFreeCalls calls in the kernel: a thread that makes calls gets naps, so its run
  // will end.
  std::int64_t has_computed(std::int64_t us, std::uint64_t calls_of_kernel) {
    if (busy_us_ == 0 || calls_of_kernel - busy_since_call_ > kFreeCalls) {
      busy_us_ = 0;
      busy_since_call_ = calls_of_kernel;
    }
    return busy_us_ += us;
  }
  void has_read_clock(std::int64_t times, Time from) {
    if (in_a_row_ == 0) begin_row(from);
    in_a_row_ += times;
  }
  // Records the activity, and returns how long the thread may nap. A wait ends at most a sixteenth
  // later than it would have without the naps.
  Duration nap_after(Activity activity, Time now) {
    if (in_a_row_ == 0) begin_row(now);
    if (activity == Activity::pause) ++pauses_, activity = Activity::poll;
    in_a_row_ = activity == Activity::progress ? 0 : in_a_row_ + 1;
    if (activity == Activity::poll) polls_ = std::min(polls_ + 1, 2 * kFreePolls);
    const bool waits =
        activity == Activity::loop || (activity == Activity::poll && polls_ > kFreePolls);
    const std::int64_t us = waits ? (now - since_).us() / 16 : (in_a_row_ - kFreeCalls) / 1024;
    return std::clamp(microseconds(us), Duration(), kLongestNap);
  }
  // Returns how long the thread may nap while a fault pauses another thread for the remaining time
  // `hold`. That is all of `hold` once the thread has polled for longer than locks spin before they
  // sleep. Each PAUSE costs a real signal, so naps in a loop with PAUSE begin much earlier.
  Duration nap_during(Duration hold, Activity last) const {
    constexpr std::int64_t kLongSpin = 2000, kLongLoop = 16, kQuickPauses = 16;
    if (last == Activity::pause)
      return std::min(hold, microseconds(pauses_ / kQuickPauses * pauses_ / kQuickPauses));
    const bool spins = last == Activity::loop
                           ? in_a_row_ > kLongLoop
                           : last == Activity::poll && std::min(in_a_row_, polls_) > kLongSpin;
    return spins ? hold : Duration();
  }
  // Returns whether to check now that the thread's passes change nothing (scheduler/spins.h). The
  // checks get ever rarer, and end after an hour, so that an endless wait still reaches a limit.
  bool begins_check(Time now) {
    constexpr Duration kLongestCheckedWait = milliseconds(3'600'000);
    if (in_a_row_ == 0 || now < next_check_ || now - since_ > kLongestCheckedWait) return false;
    next_check_ = now + microseconds((now - since_).us() / 4);
    return true;
  }
  Time next_check() const { return next_check_; }

 private:
  void begin_row(Time now) {
    // Until then all passes are made, so that preemption can hold the thread within one.
    constexpr Duration kFirstCheck = milliseconds(250);
    since_ = now;
    next_check_ = now + kFirstCheck;
    pauses_ = 0;
  }

  std::int64_t in_a_row_ = 0;
  Time since_;               // when the steps that `in_a_row_` counts began
  std::int64_t pauses_ = 0;  // how many of those steps were a PAUSE
  Time next_check_;
  std::int64_t polls_ = 0;
  std::int64_t busy_us_ = 0;
  std::uint64_t busy_since_call_ = 0;
};

}  // namespace quorate::sim::program
