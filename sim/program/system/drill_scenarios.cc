#include "sim/program/system/drill_scenarios.h"

#include "sim/support/json/json_text.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

// Enough for requests before and after a drill in the middle of the run.
constexpr std::int64_t kWritesOfDrill = 10;
// A client whose nodes are cut off can never succeed, so a long wait would show nothing more.
constexpr std::int64_t kFailoversOfHopelessWait = 10;

// The promise that can't be kept without the data of all machines. Empty: there is none, since
// under the weaker isolation levels a read may be arbitrarily old.
std::string promise_of_data(const System& system) {
  if (!system.has_client()) return {};
  if (system.is_linearizable) return "linearizable";
  if (system.workload == "log") return "log";
  for (const char* const promise : {"keeps_writes", "at_least_once"})
    if (system.promises.contains(promise)) return promise;
  return {};
}

// `role`: null for the whole system.
reports::Drill report_of(const System& system, DrillKind kind, const Role* role) {
  reports::Drill drill{kind, role == nullptr ? "" : role->name, false, ""};
  if (kind == DrillKind::data_loss) {
    if (role == nullptr) drill.promise = promise_of_data(system);
  } else if (system.has_client() &&
             (role == nullptr || (role->is_asked && system.client_takes_node()))) {
    drill.promise = "eventually_serves";
  }
  drill.is_needed = !drill.promise.empty() || (kind == DrillKind::cut_off && role == nullptr);
  return drill;
}

// The same run without the drill must pass, and jobs may take their time.
bool has_hopeless_wait(const System& system, const reports::Drill& drill) {
  return drill.kind == DrillKind::cut_off && !drill.promise.empty() && !system.has_jobs();
}

Swarm scenario_of(const System& system, const reports::Drill& drill, const Swarm& calm,
                  bool waits_fully) {
  JsonValue whole = parse_json(calm.text, calm.name);
  auto& keys = std::get<JsonObject>(whole.held);
  const std::string kind(to_text(drill.kind));
  const std::string whom = drill.role.empty() ? "all machines" : "the machines of " + drill.role;
  set_member(
      keys, "about",
      "A drill, which the checks should notice: " + whom +
          (drill.kind == DrillKind::cut_off ? " are cut off permanently." : " lose their data."));
  set_member(keys, "drill", kind);
  if (!drill.role.empty()) set_member(keys, "drill_role", drill.role);
  if (has_hopeless_wait(system, drill) && !waits_fully)
    set_member(keys, "recover_within_ms", kFailoversOfHopelessWait * system.failover_ms);
  if (system.has_client()) {
    auto& workload =
        std::get<JsonObject>(std::ranges::find(keys, "workload", &JsonMember::key)->value.held);
    set_member(workload, "writes", std::min(kWritesOfDrill, system.max_writes));
    // With one key, any later write would cover up a loss.
    if (system.is_linearizable) set_member(workload, "keys", kWritesOfDrill);
    set_member(workload, "think_us", 1000 * system.failover_ms / kWritesOfDrill);
  }
  return {std::string(waits_fully ? "patient_" : "") + "drill_" + kind +
              (drill.role.empty() ? "" : '_' + drill.role),
          json_text(whole), false};
}

}  // namespace

std::vector<DrillScenario> drill_scenarios(const System& system, const Swarm& calm) {
  const auto survives_crashes = [](const Role& role) {
    return role.offers.has_fault(FaultKind::crash);
  };
  const auto takes = [&](const Role& role, DrillKind kind) {
    return system.role_settings.at(role.name).drills.contains(kind) &&
           (kind == DrillKind::cut_off || survives_crashes(role));
  };
  std::vector<DrillScenario> all;
  const auto add = [&](DrillKind kind, const Role* role) {
    const reports::Drill drill = report_of(system, kind, role);
    all.push_back({scenario_of(system, drill, calm, false), drill});
    if (has_hopeless_wait(system, drill))
      all.back().full_wait = scenario_of(system, drill, calm, true);
  };
  add(DrillKind::cut_off, nullptr);
  // The key `drills` can't excuse a promise.
  if (std::ranges::any_of(system.roles, [&](const Role& role) {
        return takes(role, DrillKind::data_loss) ||
               (survives_crashes(role) && !promise_of_data(system).empty());
      }))
    add(DrillKind::data_loss, nullptr);
  if (system.roles.size() == 1) return all;
  for (const Role& role : system.roles)
    for (const DrillKind kind : kDrillKinds)
      if (takes(role, kind)) add(kind, &role);
  return all;
}

}  // namespace quorate::sim::program
