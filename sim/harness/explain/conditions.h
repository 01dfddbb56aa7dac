// The settings of a run that are not faults, but may be what a failure needs.
#pragma once

#include <string>
#include <vector>

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Returns a phrase, such as "syncs of up to 9 ms", for each setting that is far from the default.
std::vector<std::string> conditions_of(const Plan& plan, bool may_use_udp = true);

// Returns a phrase such as "clocks that run 3 times as fast" if the scenario scales the nodes'
// clocks significantly to fit their timeouts. Otherwise returns an empty string.
std::string clock_scale_of(const Scenario& scenario);

}  // namespace quorate::sim
