// The check that a run is deterministic. It needs two runs, so sim/harness/run/repeats.h makes it.
#pragma once

#include "sim/harness/check/check.h"

namespace quorate::sim {

struct AlwaysRepeats : Check {
  static constexpr About kAbout{"always_repeats", "", kAnyLeader,
                                "the same seed gives the same run"};
};

}  // namespace quorate::sim
