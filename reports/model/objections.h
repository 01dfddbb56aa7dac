// The reasons, other than violations, why a sweep does not pass.
#pragma once

#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

struct Objection {
  SweepVerdict verdict = SweepVerdict::undecided;
  std::string requirement;   // the requirement that is not met: "all shards finish"
  std::string text;          // "shard 3 of 16 did not finish"
  bool is_itemized = false;  // it only sums up drills or warnings, which reports also list
};

// Returns the objections in the order of SweepVerdict, so the first one decides the verdict.
std::vector<Objection> objections_to(const SweepResult& sweep);

// The Objection::requirement that is not met if some run has no verdict.
inline constexpr const char* kAllRunsEnd = "all runs end";

}  // namespace quorate::reports
