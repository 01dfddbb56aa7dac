// Each fault at each moment of one run of replicas under test.
#pragma once

#include <quorate/test.h>

#include <cstdint>

#include "sim/search/explore.h"

namespace quorate::sim {

// Of `options` it reads the number of faults, `interrupted` and `progress`.
Explored explore_replicas(const Testing& testing, const Scenario& scenario, std::uint64_t seed,
                          ExploreOptions options);

}  // namespace quorate::sim
