#include "sim/scenario/scenario_json.h"

#include <algorithm>

#include "sim/json/json_text.h"
#include "sim/scenario/scenario_format.h"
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

}  // namespace

Features features_of(const ScenarioFormat& format) { return format.features(); }

Scenario read_scenario(const ScenarioFormat& format, std::string_view text,
                       const std::string& name) {
  Scenario scenario;
  scenario.file = name;
  scenario.elects = format.elects();
  scenario.offers = format.offers();
  scenario.roles = format.roles();
  if (const std::int64_t nodes = format.fixed_nodes(); nodes > 0)
    scenario.cluster.nodes = {nodes, nodes};
  read_object(parse_json(text, name), Place(name), format.keys(), format.shape(), "", scenario);
  check_sense(format, scenario, Place(name));
  number_nodes(scenario);
  return scenario;
}

std::string write_scenario(const ScenarioFormat& format, const Scenario& scenario) {
  Scenario named = scenario;
  rename_nodes(named, [&names = scenario.cluster.names](std::string& node) {
    for (std::size_t i = 0; i < names.size(); ++i)
      if (node == "node-" + std::to_string(i + 1)) node = names[i];
  });
  JsonObject all = write_object(named, format.keys());
  // The table has left out the usual number of nodes, but this format's default is another.
  const Range usual = ClusterSpec().nodes;
  if (scenario.cluster.nodes == usual && format.fixed_nodes() > 0 &&
      format.fixed_nodes() != usual.min) {
    auto cluster =
        std::find_if(all.begin(), all.end(), [](auto& one) { return one.key == "cluster"; });
    if (cluster == all.end()) cluster = all.insert(all.end(), {"cluster", JsonObject()});
    std::get<JsonObject>(cluster->value.held).push_back({"nodes", usual.min});
  }
  return json_text({std::move(all)});
}

}  // namespace quorate::sim
