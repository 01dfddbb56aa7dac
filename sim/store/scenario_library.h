// The scenario files that come with quorate, which commands find by name from any folder.
#pragma once

#include <vector>

#include "sim/run/node_kind.h"

namespace quorate::sim {

// In alphabetical order; none if their folder is missing. It is share/quorate/scenarios beside the
// folder of the executable, or else in the source tree, or else in the configured data folder.
std::vector<NamedScenario> scenario_library();

}  // namespace quorate::sim
