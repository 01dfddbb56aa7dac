#include "sim/store/general_swarm.h"

#include <algorithm>

#include "sim/store/built_in_scenarios.h"
#include "sim/store/store_format.h"

namespace quorate::sim {

Scenario built_in_without_expect(std::string_view name) {
  const auto file = std::ranges::find(built_in_scenarios(), name, &BuiltInScenario::name);
  Scenario swarm = read_scenario_text(file->text, std::string(name));
  swarm.expect = {};
  return swarm;
}

Scenario general_swarm() { return built_in_without_expect("general_swarm"); }

Scenario elected_swarm(ElectionRule rule) {
  return built_in_without_expect(rule == ElectionRule::adopt ? "elected_swarm_adopt"
                                                             : "elected_swarm");
}

Scenario swarm_for(Profile profile) {
  return built_in_without_expect(profile == Profile::ack_quorum ? "union_swarm_fixed"
                                                                : "union_swarm");
}

}  // namespace quorate::sim
