// The scenarios that come with programs. Their durations are in proportion to the system's
// failover.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/program/system.h"

namespace quorate::sim::program {

// Names and texts. The first has no faults.
std::vector<std::pair<std::string, std::string>> swarms_for(const System& system);

}  // namespace quorate::sim::program
