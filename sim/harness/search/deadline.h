// The real time by which a command must end (--for).
//
// A command has one deadline. Each of its phases gets that one or an earlier one derived from it,
// so the limits of the phases can never add up to more than the whole.
//
// The phases of a sweep, and their time:
// - loading, warm-ups, and the runs that try out the system: what they need
// - searches near saved failures: at most a sixth of the rest for those that have just begun to
//   pass, and a twelfth for all that were fixed before
// - seeds: until the limit, less the time that the failures so far will need, which is at most half
//   of `--for`
// - drills: what they need, in the middle of the seeds
// - shrinking, `--real`, pages and the pack: the rest; a sweep that keeps going returns to its
//   seeds if the shrinks end early
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

class Deadline {
 public:
  using Clock = std::function<std::int64_t()>;  // in microseconds

  // Both start to count now, and never pass.
  Deadline() : Deadline(wall_us) {}
  explicit Deadline(Clock clock) : clock_(std::move(clock)), began_us_(clock_()) {}

  // Returns the deadline that passes `us` after the start of this one, or never without `us`.
  Deadline lasting(std::optional<std::int64_t> us) const {
    Deadline other = *this;
    other.lasts_us_ = us;
    return other;
  }
  // Returns the deadline that leaves `us` for later work.
  Deadline leaving(std::int64_t us) const { return lasts_us_ ? lasting(*lasts_us_ - us) : *this; }
  // Returns the deadline for the first of `parts` equal parts of the time that is left.
  Deadline share(std::size_t parts) const {
    const std::int64_t left = left_us().value_or(0);
    return leaving(left - left / static_cast<std::int64_t>(parts));
  }

  std::int64_t elapsed_us() const { return clock_() - began_us_; }
  // Returns nothing if it never passes, and a negative number if it has.
  std::optional<std::int64_t> left_us() const {
    return lasts_us_ ? std::optional(*lasts_us_ - elapsed_us()) : std::nullopt;
  }
  bool has_passed() const { return left_us().value_or(1) <= 0; }

 private:
  Clock clock_;
  std::int64_t began_us_;
  std::optional<std::int64_t> lasts_us_;
};

}  // namespace quorate::sim
