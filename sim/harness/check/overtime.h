// The time for which a check keeps looking after its limit has passed. The run has failed by then,
// but a result that is merely late needs a different fix from one that never comes.
//
// The final reads go on for up to max(120 s, 3 x `recover_within_ms`).
#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/harness/world/world.h"

namespace quorate::sim {

class Overtime {
 public:
  // The name of the failure group for replicas that agree only after the limit.
  static constexpr const char* kLateAgreement = "the nodes agree too late";

  // Begins now. The check has waited since `began_at`, and `limit` has passed.
  Overtime(const World& world, Time began_at, Duration limit)
      : ends_at_(began_at + std::max(kShortestWait, microseconds(kLimits * limit.us()))),
        last_event_(world.happenings() + kMostEvents) {}

  Time ends_at() const { return ends_at_; }
  bool is_over(const World& world) const {
    return world.now() >= ends_at_ || world.happenings() >= last_event_;
  }

 private:
  // Job queues take a stalled job back after a minute or two, and replicas give up on a silent
  // leader after as long.
  static constexpr Duration kShortestWait = milliseconds(120'000);
  static constexpr std::int64_t kLimits = 3;
  // Bounds the cost in a busy system to that of a few runs.
  static constexpr std::uint64_t kMostEvents = 20'000;

  Time ends_at_;
  std::uint64_t last_event_;
};

}  // namespace quorate::sim
