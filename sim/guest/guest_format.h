// The scenario files of users' nodes.
#pragma once

#include "sim/scenario/scenario_json.h"

namespace quorate::sim {

const ScenarioFormat& guest_format();

}  // namespace quorate::sim
