// Turns a scenario's `random_faults` into the faults of one seed.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/harness/fault/site_faults.h"

namespace quorate::sim {

// Appends the random faults of one kind to `to`. They begin within `window_ms`. Each kind has its
// own draws, so leaving one out changes no other. Faults that aim at a site are left to `sites`.
void draw_random_faults(const Scenario& scenario, const RandomFault& kind, const Choice& choice,
                        std::uint32_t nodes, std::int64_t window_ms, SiteFaults& sites,
                        std::vector<PlannedFault>& to);

}  // namespace quorate::sim
