// The assertions of a replica's author. sim/guest/guest_nodes.cc, which calls them, reports it.
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysInvariant : Check {
  static constexpr About kAbout{
      "always_invariant", "", kGuests,
      "`Testing::invariant` holds after each call, and no replica calls `broken()`"};
};

}  // namespace quorate::sim
