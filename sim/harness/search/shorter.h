// Copies of a scenario whose runs may have fewer events: the same things, done sooner or less
// often.
//
// Data for shrink.h, which keeps a copy only if its run is shorter. Unlike the steps of simpler.h,
// these need not make the scenario easier to read.
#pragma once

#include <vector>

#include "sim/harness/search/simpler.h"

namespace quorate::sim {

// The shortening that usually gains most comes first.
extern const std::vector<Simplification> kShortenings;

// These two come first, since they make each later try cheaper.
extern const Simplification kWithoutData, kLighterLoad;
// For a race, which each removal of a fault shifts out of the run.
extern const Simplification kLastFaultsAlone;

}  // namespace quorate::sim
