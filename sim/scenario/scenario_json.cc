#include "sim/scenario/scenario_json.h"

#include <algorithm>

#include "sim/json/json_text.h"
#include "sim/scenario/scenario_keys.h"
#include "sim/scenario/scenario_sense.h"

namespace quorate::sim {

using namespace reading;

namespace {

template <class Rename>
void rename_nodes(Scenario& scenario, Rename rename) {
  for (Operation& operation : scenario.workload.operations) rename(operation.node);
  for (FaultEntry& fault : scenario.faults) {
    rename(fault.node);
    rename(fault.peer);
    if (fault.after) rename(fault.after->node);
  }
}

// From here on nodes are told by their numbers, whatever they are called in the file.
void number_nodes(Scenario& scenario) {
  const std::vector<std::string>& names = scenario.cluster.names;
  rename_nodes(scenario, [&names](std::string& node) {
    const auto found = std::find(names.begin(), names.end(), node);
    if (found != names.end()) node = "node-" + std::to_string(found - names.begin() + 1);
  });
}

Scenario read_keys(std::string_view text, const std::string& name, Profile by_default) {
  Scenario scenario;
  scenario.file = name;
  scenario.profile = by_default;
  read_object(parse_json(text, name), Place(name), scenario_keys(), scenario_shape(), "", scenario);
  return scenario;
}

}  // namespace

Scenario read_scenario_text(std::string_view text, const std::string& name,
                            std::span<const std::string_view> known_probes) {
  Scenario scenario = read_keys(text, name, Scenario().profile);
  const bool elects = scenario.profile == Profile::replicated_log;
  check_sense(scenario, Place(name), elects ? Played::elected_leader : Played::fixed_leader,
              known_probes);
  number_nodes(scenario);
  return scenario;
}

Scenario read_replicas_scenario(std::string_view text, const std::string& name) {
  // That profile for its names of nodes, and for faults that look for the leader.
  Scenario scenario = read_keys(text, name, Profile::replicated_log);
  if (scenario.profile != Profile::replicated_log)
    Place(name).key("profile").complain("replicas under test have no profile: leave it out");
  check_sense(scenario, Place(name), Played::replicas, {});
  number_nodes(scenario);
  return scenario;
}

Scenario read_scenario_file(const std::string& path,
                            std::span<const std::string_view> known_probes) {
  return read_scenario_text(bytes_of_json_file(path), path, known_probes);
}

std::string write_replicas_scenario(Scenario scenario) {
  scenario.profile = Scenario().profile;  // which is left out
  return write_scenario(scenario);
}

std::string write_scenario(const Scenario& scenario) {
  Scenario named = scenario;
  rename_nodes(named, [&names = scenario.cluster.names](std::string& node) {
    for (std::size_t i = 0; i < names.size(); ++i)
      if (node == "node-" + std::to_string(i + 1)) node = names[i];
  });
  return json_text({write_object(named, scenario_keys())});
}

}  // namespace quorate::sim
