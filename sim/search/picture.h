// Who made whom do what in this run? The run as a diagram.
//
// It shows what each node decided and the messages that made it do so. What goes to and fro
// whatever happens (hello, heartbeats) is left out where nothing came of it.
#pragma once

#include <cstdint>
#include <string>

#include "core/protocol/rules.h"
#include "reports/diagram.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

// Plays the run for it. `mistake`: what `rules` has wrong, for the title alone. `plays_on`: not
// only to the first broken check.
reports::Diagram picture_of(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                            const std::string& mistake, bool plays_on = false);

}  // namespace quorate::sim
