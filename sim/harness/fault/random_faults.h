// Turns a scenario's `random_faults` into the faults of one seed.
#pragma once

#include "sim/harness/fault/plan.h"
#include "sim/harness/fault/site_faults.h"

namespace quorate::sim {

// Appends the random faults of one kind to the plan. They begin within its window. Each kind has
// its own draws, so leaving one out changes no other. Faults that aim at a site are left to
// `sites`.
void draw_random_faults(const Scenario& scenario, const RandomFault& kind, const Choice& choice,
                        SiteFaults& sites, Plan& plan);

}  // namespace quorate::sim
