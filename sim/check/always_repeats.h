// Takes two runs: a replay plays twice, and reports it (sim/guest/replay_replicas.cc).
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysRepeats : Check {
  static constexpr About kAbout{"always_repeats", "", kGuests, "the same seed plays the same run"};
};

}  // namespace quorate::sim
