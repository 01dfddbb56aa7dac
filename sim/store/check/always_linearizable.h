// The common check of histories. With a fixed leader the log gives the order, and
// always_reads_committed compares with that.
#pragma once

#include "sim/check/workload_checks.h"

namespace quorate::sim {

struct AlwaysLinearizableIfElected : WorkloadChecks {
  static constexpr About kAbout{WorkloadChecks::kAbout.name, WorkloadChecks::kAbout.clause,
                                kElectedLeader, WorkloadChecks::kAbout.sentence};
  static constexpr Tier kTier = Tier::guarantee;
};

}  // namespace quorate::sim
