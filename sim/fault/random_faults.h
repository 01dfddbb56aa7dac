// Turns a scenario's `random_faults` into the faults of one seed.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/fault/fault.h"

namespace quorate::sim {

// Appends them to `to`. Each kind has draws of its own: leaving one out moves no other.
void draw_random_faults(const Scenario& scenario, const Choice& choice, std::uint32_t nodes,
                        std::vector<PlannedFault>& to);

}  // namespace quorate::sim
