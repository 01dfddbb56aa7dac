// What can be said of a run before it is played: its variations, cluster, load and faults.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/fault/plan.h"

namespace quorate::sim {

inline constexpr std::size_t kTraitLevels = 32;

// The level of each trait. All plans of one scenario have the same traits, in the same order.
void traits_of(const Scenario& swarm, const Plan& plan, std::vector<std::uint8_t>& levels);

}  // namespace quorate::sim
