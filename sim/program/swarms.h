// The scenarios that come with programs. Their durations are in proportion to the system's
// failover.
#pragma once

#include <string>
#include <vector>

#include "sim/program/system.h"

namespace quorate::sim::program {

struct Swarm {
  std::string name, text;
  bool is_default = true;  // false: it is about faults that the system is tested without
};

// The first has no faults.
std::vector<Swarm> swarms_for(const System& system);

}  // namespace quorate::sim::program
