// Turns a scenario's `random_faults` into the faults of one seed.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/harness/fault/site_faults.h"

namespace quorate::sim {

// Appends those of one kind, which begin within `window_ms`. Each kind has draws of its own:
// leaving one out moves no other. Those that aim at a site are left to `sites`.
void draw_random_faults(const Scenario& scenario, const RandomFault& kind, const Choice& choice,
                        std::uint32_t nodes, std::int64_t window_ms, SiteFaults& sites,
                        std::vector<PlannedFault>& to);

}  // namespace quorate::sim
