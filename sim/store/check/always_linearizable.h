// The harness's linearizability check, for elected leaders only. With a fixed leader the log
// defines the order, and always_reads_committed compares the answers with the log.
#pragma once

#include "sim/harness/check/always_linearizable.h"

namespace quorate::sim {

struct AlwaysLinearizableIfElected : AlwaysLinearizable {
  static constexpr About kAbout{AlwaysLinearizable::kAbout.name, AlwaysLinearizable::kAbout.clause,
                                kElectedLeader, AlwaysLinearizable::kAbout.sentence};
  static constexpr Tier kTier = Tier::guarantee;
};

}  // namespace quorate::sim
