// Draws the name and the receiver of a single random action.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/harness/fault/fault.h"

namespace quorate::sim {

// Returns the words of `spec.names` that select an offered action, or all offered actions if
// there are no `names`.
std::vector<std::string_view> offered_names(const RandomFault& spec, const Offers& offers);

// Completes `action`, the `nth` of its seed, whose time and node are drawn already. Appends it, and
// after an `add` the `promote` for it.
void draw_action(PlannedFault action, const RandomFault& spec, const Offers& offers,
                 const Choice& choice, std::uint64_t nth, std::vector<PlannedFault>& to);

}  // namespace quorate::sim
