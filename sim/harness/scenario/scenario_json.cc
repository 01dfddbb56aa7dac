#include "sim/harness/scenario/scenario_json.h"

#include <algorithm>

#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/scenario_sense.h"
#include "sim/harness/scenario/spelling.h"
#include "sim/support/json/error_list.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/retired.h"
#include "sim/support/json/value_lines.h"

namespace quorate::sim {

using namespace reading;

namespace {

template <class Rename>
void rename_nodes(Scenario& scenario, Rename rename) {
  for (Operation& operation : scenario.workload.operations) rename(operation.node);
  std::ranges::for_each(scenario.expect.leader, rename);
  for (FaultEntry& fault : scenario.faults) {
    rename(fault.node);
    rename(fault.peer);
    for (auto& side : fault.sides) std::ranges::for_each(side, rename);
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

Scenario scenario_from(const ScenarioFormat& format, JsonValue json, const std::string& name,
                       ErrorList* errors) {
  json = without_retired(UsersFile::scenario, std::move(json));
  Scenario scenario;
  scenario.file = name;
  scenario.elects = format.elects();
  scenario.offers = format.offers();
  scenario.roles = format.roles();
  if (const std::int64_t nodes = format.fixed_nodes(); nodes > 0)
    scenario.cluster.nodes = {nodes, nodes};
  const Place whole(name, errors);
  whole.attempt([&] {
    const bool are_features_known = check_spelling(format, scenario, json, whole);
    read_object(json, whole, format.keys(), format.shape(), "", scenario);
    if (are_features_known) check_sense(format, scenario, whole);
  });
  number_nodes(scenario);
  return scenario;
}

}  // namespace

Features features_of(const ScenarioFormat& format) { return format.features(); }

Scenario read_scenario(const ScenarioFormat& format, std::string_view text,
                       const std::string& name) {
  return scenario_from(format, parse_json(text, name), name, nullptr);
}

Scenario read_users_scenario(const ScenarioFormat& format, std::string_view text,
                             const std::string& name) {
  ErrorList errors;
  const JsonValue json = parse_json(text, name, errors);
  Scenario scenario = scenario_from(format, json, name, &errors);
  if (errors.empty()) return scenario;
  throw ScenarioError(errors.text(shown(name, name.size()), value_lines(text, json)));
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
