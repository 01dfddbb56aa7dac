// Tells a node that stays up from one in a crash loop, by the history of its tolerated exits.
//
// After a failure a node must run clearly longer than it had run before that failure. Otherwise a
// command that gives up after a timeout at each start would seem to be up. Likewise a periodic job
// must succeed more often in a row than it had, or one that fails whenever it has work would pass.
#pragma once

#include <quorate/units.h>

#include <algorithm>
#include <optional>

namespace quorate::sim::program {

class Steadiness {
 public:
  Steadiness() = default;
  // A node must run for `least`, plus a margin after a failure. After its first failure, that
  // margin is at most `most_margin`.
  Steadiness(Duration least, Duration most_margin) : least_(least), most_margin_(most_margin) {}

  // `started_at` is always the time of the node's latest start.

  // Records that a child process crashed while the node's commands keep running.
  void child_failed(Time started_at, Time now) {
    failed_after(std::max(now - calm_since(started_at), failed_life_));
    child_failed_at_ = now;
  }
  // Records that the node exited. After a child's crash, an exit with 0 does not count as a
  // success, since a shell or a pipe may have hidden the crash.
  void ended(Time started_at, Time now, bool has_succeeded) {
    failed_life_ = {};
    if (child_failed_at_ >= started_at) {
      interval_ = failed_life_ = now - started_at;
    } else if (has_succeeded) {
      if (++successes_ >= needed_successes_) {
        failures_ = failures_in_a_row_ = 0;
        interval_ = {};
      }
      job_began_at_ = started_at;
    } else {
      failed_after(now - started_at);
    }
  }
  void failed_after(Duration interval) {
    failures_in_a_row_ = interval >= needed() ? 1 : failures_in_a_row_ + 1;
    interval_ = interval;
    ++failures_;
    if (successes_ > 0) needed_successes_ = std::min(successes_ * 3 / 2 + 2, kMostNeededSuccesses);
    successes_ = 0;
    job_began_at_.reset();
  }
  // Forgets the node's failures. Call it when the node has ended for a reason that a restart
  // removes.
  void forget() { *this = Steadiness(least_, most_margin_); }

  bool has_run_long_enough(Time started_at, Time now) const {
    return now >= calm_since(started_at) + needed();
  }
  // Returns whether the node's last exit was with 0, after a start at or after `time`.
  bool is_job_since(Time time) const { return job_began_at_ >= time; }
  // Returns the later of the node's start and the last crash of a child.
  Time calm_since(Time started_at) const {
    return std::max(started_at, child_failed_at_.value_or(started_at));
  }
  bool has_failed() const { return failures_in_a_row_ > 0; }
  // Returns whether the node has failed again before it had run long enough.
  bool has_failed_repeatedly() const { return failures_in_a_row_ > 1; }

 private:
  static constexpr int kMostNeededSuccesses = 12;

  Duration needed() const {
    const Duration margin = microseconds(interval_.us() * 3 / 2);
    return least_ + (failures_ > 1 ? margin : std::min(margin, most_margin_));
  }

  Duration least_, most_margin_;
  Duration interval_;  // how long the node had run before its last failure
  // How long the node last ran, if a child crashed in that time. A job may pause after each crash.
  Duration failed_life_;
  int failures_ = 0, failures_in_a_row_ = 0;
  int successes_ = 0, needed_successes_ = 1;  // in a row
  std::optional<Time> child_failed_at_, job_began_at_;
};

}  // namespace quorate::sim::program
