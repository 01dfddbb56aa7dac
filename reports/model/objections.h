// The reasons, other than violations, why a sweep does not pass.
#pragma once

#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

struct Objection {
  SweepVerdict verdict = SweepVerdict::undecided;
  std::string requirement;   // which the sweep has not met: "all shards finish"
  std::string text;          // "shard 3 of 16 did not finish"
  bool is_itemized = false;  // it only sums up drills or warnings, which reports also list
};

// Returns them in the order of their verdicts, so the first one decides.
std::vector<Objection> objections_to(const SweepResult& sweep);

// The requirement that a run without a verdict fails.
inline constexpr const char* kAllRunsEnd = "all runs end";

}  // namespace quorate::reports
