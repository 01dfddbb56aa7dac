// A run can't report its own death: the process that watches it does (sim/guest/guest_result.cc).
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysAlive : Check {
  static constexpr About kAbout{"always_alive", "", kGuests,
                                "no call throws, aborts, crashes or runs for ever"};
};

}  // namespace quorate::sim
