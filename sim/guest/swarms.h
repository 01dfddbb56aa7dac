// The scenarios that come with the library, and those of the user's files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/spec/scenario.h"

namespace quorate::sim {

struct BuiltInSwarm {
  std::string_view name;
  std::string_view text;  // JSON
};

// Small ones first: what they find is quickly read.
const std::vector<BuiltInSwarm>& swarms();

// A built-in one by its name, or else a file, which may be a kept failure. Throws ScenarioError.
Scenario read_replicas_scenario_of(const std::string& name_or_file);
// Each of these; without any, all that are built in.
std::vector<Scenario> read_replicas_scenarios(std::vector<std::string> names);

}  // namespace quorate::sim
