// A run can't report its own death: the process that watches it does (sim/run/runs.cc).
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysAlive : Check {
  static constexpr About kAbout{"always_alive", "", kAnyLeader,
                                "no call throws, aborts, crashes or runs for ever"};
};

}  // namespace quorate::sim
