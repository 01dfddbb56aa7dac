// Swarm testing within one scenario: each seed draws which of its variations are on.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// Returns a mask in which bit n is set if variation n is on. Each draw is keyed by the variation's
// name, so adding or removing a variation leaves the others as they were.
std::uint64_t variations_on(const Scenario& scenario, std::uint64_t seed);

// Returns the scenario with the variations in the mask `on` applied in file order, and none left to
// draw. The result is `scenario` itself if that has no variations, and otherwise `storage`.
const Scenario& varied(const Scenario& scenario, std::uint64_t on, Scenario& storage);

std::vector<std::string> variation_names(const Scenario& scenario, std::uint64_t on);

// Returns the kinds of fault that some seed may draw, with or without variations.
FaultKindSet random_fault_kinds(const Scenario& scenario);

}  // namespace quorate::sim
