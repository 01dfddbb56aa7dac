// The state with which scheduler/long_hold.h chooses the one point of a run at which a thread is
// paused for a long time.
#pragma once

#include <quorate/units.h>

#include <array>
#include <cstdint>
#include <map>

namespace quorate::sim::program {

struct LongHoldAim {
  // The kinds of point. One point may be of several kinds.
  enum Kind : std::uint8_t {
    kEndOfSleep,   // the thread's own sleep or timeout has run out
    kBesideTimer,  // a sleep or timeout, usually of another thread, will run out soon
    kWakeUp,       // the thread has just been started or woken, or has woken another
    kAnywhere,
    kKinds
  };
  using Weights = std::array<std::int64_t, kKinds>;

  struct Visits {
    std::int64_t count = 0;
    Time last;
  };

  // A thread is held at the first point of this `kind` at which the running total, met[kind],
  // exceeds `weight`. With the default weight, no thread is held.
  Kind kind = kAnywhere;
  std::int64_t weight = INT64_MAX;
  Duration length;

  Weights met{};  // by kind: the total weight of the points passed so far
  std::map<std::uint64_t, Visits> visits = {};  // by a hash of the code location and the kind
  std::map<int, bool> has_runtime_stack = {};   // by thread, once it has waited
};

}  // namespace quorate::sim::program
