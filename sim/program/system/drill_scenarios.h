// The drills of a system, and the scenario of each (sim/docs/reference/verdicts.md).
#pragma once

#include <optional>
#include <vector>

#include "sim/program/system/system.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

struct DrillScenario {
  Swarm scenario;
  reports::Drill report;                // without an outcome
  std::optional<Swarm> full_wait = {};  // see PlannedDrill::full_wait_scenario
};

// The drills of the whole system come first. `calm` is the system's scenario without faults.
std::vector<DrillScenario> drill_scenarios(const System& system, const Swarm& calm);

}  // namespace quorate::sim::program
