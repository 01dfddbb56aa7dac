// Draws the name and the receiver of a single random action.
//
// A random `add` is soon followed by a `promote`, unless the fault's list `names` omits it. The
// other random actions mostly go to the leader. In a quarter of the runs they go to any node.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/harness/fault/fault.h"

namespace quorate::sim {

// Returns the entries of `spec.names` that match an offered action, or all offered actions if
// `spec.names` is empty.
std::vector<std::string_view> offered_names(const RandomFault& spec, const Offers& offers);

// Completes `action`, the seed's `nth`, whose time and node are already drawn, and appends it to
// `to`. An `add` is followed by the matching `promote`. `any_node` is drawn evenly from all nodes.
void draw_action(PlannedFault action, const RandomFault& spec, const Offers& offers,
                 const Choice& choice, std::uint64_t nth, NodeId any_node,
                 std::vector<PlannedFault>& to);

}  // namespace quorate::sim
