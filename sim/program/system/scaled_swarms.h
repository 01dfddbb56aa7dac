// Adapts the built-in swarms to a system's `failover_ms`, nodes, clients and promises.
#pragma once

#include "sim/program/system/program_format.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

// Returns the swarms, with `calm` first. The others get the variations of sim/swarms/shapes.json.
std::vector<Swarm> scaled_swarms(const System& system, const ProgramFormat& format);

// Returns the value of `recover_within_ms` in those swarms.
std::int64_t recovery_ms_of_swarms(const System& system);

}  // namespace quorate::sim::program
