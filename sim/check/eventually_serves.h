// Has a client write after the last fault, until it succeeds or the time is up.
#pragma once

#include <bit>

#include "sim/check/check.h"

namespace quorate::sim {

struct EventuallyServes : Check {
  static constexpr About kAbout{"eventually_serves", "L2", kAnyLeader,
                                "a change succeeds again when the faults are over"};

  void on(const event::Settling& settling) const {
    if (!settling.may_write || evidence().written_at >= settling.faults_over_at) return;
    if (now() <= settling.first_deadline(evidence())) {
      settling.next = event::Settling::Next::write;
      return;
    }
    const auto all = std::ssize(evidence().nodes);
    const std::string hint = format(", with {} of {} nodes up: a majority has to be enough",
                                    all - std::popcount(settling.gone), all);
    violate("no change succeeds within {} ms after the last fault and the last request{}",
            settling.within.us() / 1000, settling.gone == 0 ? "" : hint);
  }
};

}  // namespace quorate::sim
