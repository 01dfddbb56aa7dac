// The values of the keys that only the scenarios of programs have.
#pragma once

#include <string>

#include "sim/harness/spec/scenario.h"
#include "sim/linux/interface/system_command.h"

namespace quorate::sim::program {

struct ScenarioExtras {
  std::string drill;       // empty: none
  std::string drill_role;  // empty: the whole system
  TextsByName chosen;      // fixed values for the system's `choose`; the seed draws the others
  bool checks_each_node = false;
  bool first_start = false;  // the run skips the warm-up, if the system allows that

  friend bool operator==(const ScenarioExtras&, const ScenarioExtras&) = default;
};

inline const ScenarioExtras& extras_of(const Scenario& scenario) {
  return scenario.cluster.own.get<ScenarioExtras>();
}
inline ScenarioExtras& extras_of(Scenario& scenario) {
  return scenario.cluster.own.get<ScenarioExtras>();
}

}  // namespace quorate::sim::program
