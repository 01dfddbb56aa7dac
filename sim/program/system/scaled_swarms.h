// Fits the shipped swarms to a system: to its failover, its nodes, its clients and its promises.
#pragma once

#include "sim/program/system/program_format.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

// `calm` is the first. The others get the variations of sim/swarms/shapes.json, too.
std::vector<Swarm> scaled_swarms(const System& system, const ProgramFormat& format);

}  // namespace quorate::sim::program
