#include "sim/store/general_swarm.h"

#include "sim/store/store_format.h"
#include "sim/store/swarms.h"

namespace quorate::sim {

namespace {

Scenario built_in(const char* text, const char* name) {
  Scenario swarm = read_scenario_text(text, name);
  swarm.expect = {};
  return swarm;
}

}  // namespace

Scenario general_swarm() { return built_in(kGeneralSwarm, "general_swarm"); }

Scenario elected_swarm(ElectionRule rule) {
  return rule == ElectionRule::adopt ? built_in(kElectedSwarmAdopt, "elected_swarm_adopt")
                                     : built_in(kElectedSwarm, "elected_swarm");
}

Scenario swarm_for(Profile profile) {
  return profile == Profile::ack_quorum ? built_in(kUnionSwarmFixed, "union_swarm_fixed")
                                        : built_in(kUnionSwarm, "union_swarm");
}

}  // namespace quorate::sim
