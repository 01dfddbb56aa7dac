// Takes two runs: a replay runs twice, and reports it (sim/run/replay.cc).
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysRepeats : Check {
  static constexpr About kAbout{"always_repeats", "", kAnyLeader,
                                "the same seed gives the same run"};
};

}  // namespace quorate::sim
