#include "sim/program/system/program_format.h"

#include <algorithm>

#include "sim/harness/scenario/scenario_keys.h"
#include "sim/program/system/drill_keys.h"
#include "sim/program/system/role_reader.h"
#include "sim/support/json/json_text.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

using namespace reading;

constexpr const char* kHasNoRecords = "the records in a program's files are unknown; omit it";

namespace {

Field<Scenario> chosen_key() {
  return {{"choose", map_of(of_kind(ShapeKind::any)),
           "a value for settings of the system's `choose`; the seed draws the others"},
          [](const JsonValue& value, const Place& at, Scenario& into) {
            const Shape shape = of_kind(ShapeKind::object);
            for (const auto& [name, one] : need_object(value, at, shape))
              extras_of(into).chosen[name] = text_of_choice(one, at.key(name));
          },
          [](const Scenario& from, bool) -> std::optional<JsonValue> {
            JsonObject all;
            for (const auto& [name, value] : extras_of(from).chosen) all.push_back({name, value});
            if (all.empty()) return {};
            return JsonValue{std::move(all)};
          }};
}

std::vector<Field<Scenario>> scenario_keys_of_programs() {
  const auto extras = [](auto& scenario) -> auto& { return extras_of(scenario); };
  return {field("reads_at_end", &Scenario::reads_at_end, of_kind(ShapeKind::flag),
                "whether a client ends the run by reading the written keys and a missing one"),
          inside<Scenario>(
              field("checks_each_node", &ScenarioExtras::checks_each_node, of_kind(ShapeKind::flag),
                    "whether the run ends with checks of each node: that it still takes writes, "
                    "and that it applies new entries"),
              extras),
          inside<Scenario>(field("drill", &ScenarioExtras::drill, text(0, kUnlimited),
                                 "breaks the system on purpose: `cut_off` or `data_loss`"),
                           extras),
          inside<Scenario>(field("drill_role", &ScenarioExtras::drill_role, text(0, kUnlimited),
                                 "the role that `drill` affects; by default all machines"),
                           extras),
          chosen_key()};
}

Fields<ClusterSpec> cluster_keys_of_programs() {
  Fields<ClusterSpec> keys = common_cluster_keys(kMaxNodes);
  keys.add(inside<ClusterSpec>(
      field("first_start", &ScenarioExtras::first_start, of_kind(ShapeKind::flag),
            "whether the run skips the warm-up, so that faults meet the nodes' first start"),
      [](auto& cluster) -> auto& { return cluster.own.template get<ScenarioExtras>(); }));
  return keys;
}

}  // namespace

ProgramFormat::ProgramFormat(const System& system, std::function<void(const std::string&)> warn)
    : ScenarioFormat(kProgramFeatures, true,
                     {.top = scenario_keys_of_programs(), .cluster = cluster_keys_of_programs()}),
      system_(system),
      warn_(std::move(warn)) {}

const Words& ProgramFormat::keys_read() {
  // clang-format off
  static const Words kKeys{
      "cluster.nodes", "cluster.spares", "cluster.names", "cluster.write_timeout_ms",
      "cluster.distinct_pids", "cluster.warm_up", "cluster.first_start",
      "network.delay", "network.split_percent", "network.short_write_percent",
      "network.lost_percent", "network.late_percent", "network.twice_percent",
      "network.segment_bytes", "network.unreachable_percent",
      "disk.sync", "disk.page_sectors", "disk.strict",
      "clock.drift_ppm", "clock.skew_us", "clock.call_us",
      "workload.clients", "workload.keys", "workload.writes", "workload.value_bytes",
      "workload.think_us", "workload.reads_percent", "workload.cas_percent",
      "workload.asks_leader_percent", "workload.stays_percent",
      "workload.tests_old_leader_percent", "workload.first_key", "workload.active_keys",
      "workload.deletes_percent", "workload.burst", "workload.period_us",
      "workload.overdue_writes"};
  // clang-format on
  return kKeys;
}

bool ProgramFormat::reads(std::string_view key) const {
  return std::ranges::contains(keys_read(), key) && why_ignored(key).empty();
}

// Empty if the key has an effect, or is refused.
std::string ProgramFormat::why_ignored(std::string_view key, const Scenario& scenario) const {
  if (key == "network.join_percent") return "it is not simulated for programs";
  if (key == "clock.call_us" && system_.answers_within_ms > 0)
    return "slow calls could break `answers_within_ms`";
  if (key == "cluster.first_start" && !system_.may_skip_warm_up())
    return system_.starts_early ? system_.why_always_warm : "the system has no warm-up";
  if (key == "cluster.warm_up" && scenario.cluster.warm_up == kWarmUpWithData)
    return system_.why_no_data();
  if (key == "cluster.spares" && system_.most_spares == 0) return "the system has no `spares`";
  if ((key == "network.lost_percent" || key == "network.late_percent" ||
       key == "network.twice_percent") &&
      std::ranges::none_of(system_.roles, has_lossy_udp))
    return "the system is tested without `drop` or `partition`";
  if (!system_.aims_clients() &&
      (key == "workload.asks_leader_percent" || key == "workload.stays_percent"))
    return "the client has no {node} or {server}, so it chooses the node itself";
  if (!system_.has_registers() && key == "workload.value_bytes")
    return "the workload draws its own values";
  if (!system_.is_linearizable &&
      (key == "workload.keys" || key == "workload.first_key" || key == "workload.reads_percent" ||
       key == "workload.tests_old_leader_percent" || key == "workload.cas_percent" ||
       key == "workload.active_keys"))
    return "the system does not promise `linearizable`";
  if (key == "workload.deletes_percent" && !system_.checks_deletes())
    return "the system has no registers with `linearizable` or `replicas_agree`";
  if (key == "workload.cas_percent" && !system_.has_cas) return "the system has no `cas`";
  if (key == "workload.deletes_percent" && !system_.has_deletes)
    return "the system has no `deletes`";
  if (key == "workload.clients" && scenario.workload.clients.min > system_.max_clients)
    return "the system's `max_clients` is " + std::to_string(system_.max_clients);
  return {};
}

Offers ProgramFormat::offers_of(const Role& role) const {
  using enum FaultKind;
  Offers offers = role.offers;
  offers.has_unnamed_crashes = false;
  offers.has_files = true;
  offers.has_clients = system_.has_client();
  offers.slowness_percent = 100 * system_.failover_ms / kFailoverOfSwarmsMs;
  for (const FaultKind kind : {client_pause, client_partition, client_crash}) {
    offers.without.erase(kind);
    if (!system_.offers.has_fault(kind)) offers.without[kind] = system_.offers.without.at(kind);
  }
  bool has_upgrade = false;
  for (const NodeId node : EachOf{role.nodes})
    has_upgrade = has_upgrade || !system_.nodes[node.value() - 1].upgraded_run.empty();
  const auto lack = [&](bool is_so, std::initializer_list<FaultKind> kinds, const char* reason) {
    for (const FaultKind kind : kinds)
      if (is_so) offers.without.emplace(kind, reason);
  };
  lack(!system_.survives_damage, {damage_disk, wipe_disk, fail_read, fail_write},
       "the system does not promise `survives_damage`");
  lack(!has_upgrade, {upgrade},
       system_.has_roles ? "it has no `upgrade`" : "the system has no `upgrade`");
  lack(!system_.has_client(), {client_crash}, "the system has no `client`");
  lack(system_.answers_within_ms > 0, {client_pause, client_partition, client_crash},
       "the clients must be well to measure `answers_within_ms`");
  if (!system_.has_roles) return offers;
  lack(count_of(role.founders) < 2, {churn, seesaw}, "this takes a role of two or more nodes");
  lack(count_of(role.founders) < 3, {damage_disk, wipe_disk, fail_read, fail_write},
       "only a role of three or more nodes has a minority");
  return offers;
}

// What any role offers.
Offers ProgramFormat::offers() const {
  Offers all = offers_of(system_.roles.empty() ? Role() : system_.roles.front());
  for (const Role& role : roles()) {
    std::erase_if(all.without, [&](const auto& one) { return role.offers.has_fault(one.first); });
    all.may_keep_cache = all.may_keep_cache || role.offers.may_keep_cache;
    all.rejoins = all.rejoins || role.offers.rejoins;
    all.has_power_losses = all.has_power_losses || role.offers.has_power_losses;
    for (const std::string& name : role.offers.actions)
      if (!all.has_action(name)) all.actions.push_back(name);
  }
  if (system_.has_roles && exposed_to(system_.roles, FaultKind::action) == 0) all.actions.clear();
  return all;
}

std::vector<Role> ProgramFormat::roles() const {
  std::vector<Role> all = system_.has_roles ? system_.roles : std::vector<Role>();
  for (Role& role : all) role.offers = offers_of(role);
  return all;
}

bool ProgramFormat::ignores_fault_of(const Scenario& scenario) const {
  return extras_of(scenario).first_start && system_.starts_early && !system_.may_skip_warm_up();
}

std::string ProgramFormat::refusal(Features missing) const {
  return missing == kLooseMessages ? "this is not simulated for programs"
                                   : ScenarioFormat::refusal(missing);
}

void ProgramFormat::check(const Scenario& scenario, const Place& whole) const {
  check_keys(scenario, scenario.file, whole);
  check_drill(scenario, whole);
  const auto lacks_leader = [](const auto& role) { return !role.second.announces_lead(); };
  if (!scenario.expect.leader.empty() && std::ranges::all_of(system_.role_settings, lacks_leader))
    whole.key("expect").key("leader").report(
        "quorate can't see which node leads; add `leader` or `log_lines` to the system file");
  for (const auto& [name, value] : extras_of(scenario).chosen)
    if (!system_.choices.contains(name))
      warn_of(scenario.file, "choose." + shown(name, 200), "the system has no such setting");
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    check_fault(scenario.faults[i], scenario, whole.key("faults").item(i));
  for (std::size_t i = 0; i < scenario.variations.size(); ++i) {
    Scenario alone;
    alone.cluster.nodes = scenario.cluster.nodes;
    alone.cluster.spares = scenario.cluster.spares;
    scenario.variations[i].apply(alone);
    check_keys(alone, scenario.file, whole.key("variations").item(i));
  }
}

void ProgramFormat::check_drill(const Scenario& scenario, const Place& whole) const {
  const ScenarioExtras& keys = extras_of(scenario);
  if (keys.drill.empty() && keys.drill_role.empty()) return;
  if (!drill_of(scenario)) whole.key("drill").report(R"(must be "cut_off" or "data_loss")");
  if (!keys.drill_role.empty())
    role_called(keys.drill_role, system_.roles, whole.key("drill_role"));
}

void ProgramFormat::check_fault(const FaultEntry& fault, const Scenario& scenario,
                                const Place& at) const {
  const bool is_eio = fault.error == CallError::eio;
  if (fault.fault == FaultKind::fail_call &&
      !scenario.offers.has_fault(is_eio ? FaultKind::fail_sync : FaultKind::disk_full))
    at.key("error").report(std::string("the system is tested without ") +
                           (is_eio ? "`fail_sync`" : "`disk_full`") +
                           ", and so without this error");
  if (fault.keeps_cache && !is_eio)
    at.key("keeps_cache").report("has no effect with ENOSPC, since no sync gets that error");
  if (fault.keeps_cache && !scenario.offers.may_keep_cache)
    at.key("keeps_cache").report("the system is tested without `kept_cache`");
  if (fault.among_last != 0) at.key("among_last").report(kHasNoRecords);
  if (fault.how == Damage::last_record) at.key("how").report(kHasNoRecords);
  // There are at least two copies of a test.
  const std::int64_t clients =
      std::min(std::max<std::int64_t>(scenario.workload.clients.max, system_.has_test() ? 2 : 1),
               system_.max_clients);
  if (fault.client > clients)
    at.key("client").report("the last client is " + std::to_string(clients));
  if (fault.client == 1 && system_.has_requests)
    at.key("client").report("client 1 also sends the operator's requests, and suffers no faults");
}

void ProgramFormat::check_size(const Scenario& scenario, const Place& at) const {
  if (system_.has_roles && (scenario.cluster.spares != Range() || !scenario.cluster.names.empty()))
    at.key(scenario.cluster.names.empty() ? "spares" : "names")
        .report("the system's roles decide this; omit it");
  const Range nodes = scenario.cluster.nodes, sizes = system_.sizes;
  const Range spares = system_.most_spares == 0 ? Range() : scenario.cluster.spares;
  if (spares.max > system_.most_spares)
    at.key("spares").report("the system has only " + std::to_string(system_.most_spares));
  if (nodes.min - spares.max >= sizes.min && nodes.max - spares.min <= sizes.max) return;
  at.key("nodes").report("the system has " + std::to_string(sizes.min) +
                         (sizes.max > sizes.min ? " to " + std::to_string(sizes.max) : "") +
                         (system_.most_spares > 0 ? " besides the spares, which count here, too"
                                                  : ", and its commands depend on that; omit it"));
}

// The writer leaves out the keys that have their defaults. A 0 asks for nothing.
void ProgramFormat::check_keys(const Scenario& scenario, const std::string& file,
                               const Place& at) const {
  check_size(scenario, at.key("cluster"));
  for (const RandomFault& fault : scenario.random_faults.faults) {
    const Place damage = at.key("random_faults").key("damage_disk");
    if (fault.among_last != Range()) damage.key("among_last").report(kHasNoRecords);
    if (std::ranges::contains(fault.how, Damage::last_record))
      damage.key("how").report(kHasNoRecords);
  }
  const JsonObject written = write_object(scenario, keys());
  for (const std::string part : {"cluster", "network", "disk", "clock", "workload"}) {
    const JsonValue* const object = find(written, part);
    if (object == nullptr) continue;
    for (const auto& [name, value] : *object->object()) {
      const std::string key = std::string(part).append(".").append(name);
      const std::string why = why_ignored(key, scenario);
      if (why.empty() && !std::ranges::contains(keys_read(), key))
        at.key(part).key(name).report("this is not simulated for programs");
      if (!why.empty() && json_line(value) != "0") warn_of(file, key, why);
    }
  }
  if (std::ranges::contains(scenario.faults, FaultKind::wake_up, &FaultEntry::fault) ||
      std::ranges::contains(scenario.random_faults.faults, FaultKind::wake_up, &RandomFault::fault))
    warn_of(file, "the fault wake_up", "it is not simulated for programs");
}

void ProgramFormat::warn_of(const std::string& file, const std::string& key,
                            const std::string& why) const {
  const std::string sentence = shown(file, 200) + ": " + key + " has no effect: " + why;
  if (warned_.insert(sentence).second) warn_(sentence);
}

}  // namespace quorate::sim::program
