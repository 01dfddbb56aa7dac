// The first pass over a scenario's JSON, which leaves only keys that the tables know.
//
// It converts each duration to the unit in its table. It reports unknown keys and words, and
// suggests only what these nodes accept. If parsing continues after an error, the suggestion is
// applied, so that later passes can find the errors that the misspelling would hide.
#pragma once

#include "sim/harness/scenario/scenario_format.h"

namespace quorate::sim::reading {

// `defaults` is the scenario that an empty file of that format would give. Returns false if an
// error leaves in doubt which features the nodes have.
bool check_spelling(const ScenarioFormat& format, const Scenario& defaults, JsonValue& whole,
                    const Place& at);

}  // namespace quorate::sim::reading
