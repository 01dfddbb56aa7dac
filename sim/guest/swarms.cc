#include "sim/guest/swarms.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "sim/guest/guest_swarms.h"
#include "sim/json/json_text.h"
#include "sim/json/scenario_error.h"
#include "sim/json/wording.h"
#include "sim/scenario/scenario_json.h"
#include "sim/sweep/failure_file.h"

namespace quorate::sim {

const std::vector<BuiltInSwarm>& swarms() {
  static const std::vector<BuiltInSwarm> all(std::begin(kSwarmTexts), std::end(kSwarmTexts));
  return all;
}

Scenario read_replicas_scenario_of(const std::string& name_or_file) {
  const auto found = std::find_if(
      swarms().begin(), swarms().end(),
      [&name_or_file](const BuiltInSwarm& swarm) { return swarm.name == name_or_file; });
  if (found != swarms().end()) return read_replicas_scenario(found->text, name_or_file);
  std::error_code unknown;
  if (!std::filesystem::exists(name_or_file, unknown)) {
    std::vector<std::string_view> names;
    for (const BuiltInSwarm& swarm : swarms()) names.push_back(swarm.name);
    throw ScenarioError(
        "there is neither a file nor a built-in scenario " + reading::in_quotes(name_or_file) +
        reading::did_you_mean(name_or_file, names) + " (built in: " + reading::joined(names) + ")");
  }
  if (const std::optional<std::string> shrunk = shrunk_scenario_in(name_or_file))
    return read_replicas_scenario(*shrunk, name_or_file);
  return read_replicas_scenario(reading::bytes_of_json_file(name_or_file), name_or_file);
}

std::vector<Scenario> read_replicas_scenarios(std::vector<std::string> names) {
  if (names.empty())
    for (const BuiltInSwarm& swarm : swarms()) names.emplace_back(swarm.name);
  std::vector<Scenario> scenarios;
  for (const std::string& name : names) scenarios.push_back(read_replicas_scenario_of(name));
  return scenarios;
}

}  // namespace quorate::sim
