// Tells a thread that waits busily from one that merely makes many calls, and how long it may nap.
//
// A busy wait would take a million calls for each second. So the simulator skips time for such a
// thread: it naps between its calls, for ever longer, while the other threads run as usual.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <cstdint>

namespace quorate::sim::program {

// What a thread has done with its last microsecond.
enum class Activity : std::uint8_t {
  progress,  // it has moved bytes, or got something new
  idle,      // it has read the clock, looked at a file, printed a line
  poll,      // it has asked whether something has happened, or has yielded
  pause,     // it has executed the instruction PAUSE
  loop,      // it has made a pass of a loop without a call
};

class Idleness {
 public:
  static constexpr std::int64_t kFreeCalls = 100'000;  // in a row, without progress
  // The polls before the first nap. Each microsecond of waiting cancels one poll.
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
    if (in_a_row_ == 0) since_ = from;
    if (in_a_row_ == 0) pauses_ = 0;
    in_a_row_ += times;
  }
  // Records the activity, and returns how long the thread may nap. A wait ends at most a sixteenth
  // later than it would have without the naps.
  Duration nap_after(Activity activity, Time now) {
    if (in_a_row_ == 0) since_ = now;
    if (in_a_row_ == 0) pauses_ = 0;
    if (activity == Activity::pause) ++pauses_, activity = Activity::poll;
    in_a_row_ = activity == Activity::progress ? 0 : in_a_row_ + 1;
    if (activity == Activity::poll) polls_ = std::min(polls_ + 1, 2 * kFreePolls);
    const bool waits =
        activity == Activity::loop || (activity == Activity::poll && polls_ > kFreePolls);
    const std::int64_t us = waits ? (now - since_).us() / 16 : (in_a_row_ - kFreeCalls) / 1024;
    return std::clamp(microseconds(us), Duration(), kLongestNap);
  }
  // Returns how long the thread may nap while another thread is held for `hold` more. That is all
  // of `hold` once it has polled for longer than locks spin before they sleep. Each PAUSE costs a
  // real signal, so naps between those begin much earlier.
  Duration nap_during(Duration hold, Activity last) const {
    constexpr std::int64_t kLongSpin = 2000, kLongLoop = 16, kQuickPauses = 16;
    if (last == Activity::pause)
      return std::min(hold, microseconds(pauses_ / kQuickPauses * pauses_ / kQuickPauses));
    const bool spins = last == Activity::loop
                           ? in_a_row_ > kLongLoop
                           : last == Activity::poll && std::min(in_a_row_, polls_) > kLongSpin;
    return spins ? hold : Duration();
  }

 private:
  std::int64_t in_a_row_ = 0;
  Time since_;               // when the steps that `in_a_row_` counts began
  std::int64_t pauses_ = 0;  // how many of those steps were a PAUSE
  std::int64_t polls_ = 0;
  std::int64_t busy_us_ = 0;
  std::uint64_t busy_since_call_ = 0;
};

}  // namespace quorate::sim::program
