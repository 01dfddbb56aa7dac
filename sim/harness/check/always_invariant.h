// The check for the user's own assertions. The Cluster that calls them reports its violations.
#pragma once

#include "sim/harness/check/check.h"

namespace quorate::sim {

struct AlwaysInvariant : Check {
  static constexpr About kAbout{
      "always_invariant", "", kAnyLeader,
      "`Testing::invariant` is true after each call, and no replica calls `broken()`"};
};

}  // namespace quorate::sim
