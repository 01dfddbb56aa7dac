// Computes how long the runs of two scenarios are guaranteed to be identical, given the same seed.
#pragma once

#include <quorate/units.h>

#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// Returns the last instant up to which the runs are the same. It is negative if they may differ
// from the start, and Time::never() if the scenarios are equal.
Time shared_prefix_end(const Scenario& one, const Scenario& other);

}  // namespace quorate::sim
