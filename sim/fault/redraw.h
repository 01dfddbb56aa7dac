// The random faults of a seed that has a lineage: those of its root, changed by each of its steps.
//
//   vary        draws a third of the kinds of fault anew, and moves the others a little in time
//   branch      keeps the faults before a point in time, so the run is its parent's up to there.
//               Kinds that have not begun by then are drawn anew, and all that remain come soon.
//   prioritize  ranks the nodes, and delays a node's messages the more the lower it ranks
//
// A kind is always drawn as a whole, so its limits in the scenario hold: a swarm that allows one
// crash never gets two. The exception is `prioritize`, which adds delays, if the swarm has any.
#pragma once

#include <cstdint>

#include "sim/fault/plan.h"

namespace quorate::sim {

// Appends to plan.faults. Requires lineage::is_member(seed), and the rest of the plan.
void redraw_faults(const Scenario& scenario, std::uint64_t seed, Plan& plan);

}  // namespace quorate::sim
