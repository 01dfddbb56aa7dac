#include "sim/guest/guest_kind.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/bad_input.h"
#include "sim/guest/failover_time.h"
#include "sim/guest/guest_cluster.h"
#include "sim/harness/scenario/scenario_keys.h"
#include "sim/harness/workload/modelled.h"
#include "sim/support/text/wording.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim {

namespace {

bool is_rescaled(const Scenario& scenario) {
  return scenario.node_time_scale_ms > 0 && scenario.node_time_scale_ms != scenario.time_scale_ms;
}

}  // namespace

GuestKind::GuestKind(Testing testing, std::string program,
                     std::optional<reports::SourceLine> source)
    : NodeKind(std::move(program), {.source = std::move(source),
                                    .any_majority_suffices = testing.any_majority_suffices,
                                    .default_seeds = 5000,
                                    .has_known_history = !testing.workload}),
      testing_(std::move(testing)) {
  const workload::Entry& entry = workload::entry_named(testing_.workload_name);
  workload::check_promises(entry, {testing_.promises.begin(), testing_.promises.end()});
  const bool is_of_registers = &entry == &workload::catalogue().front();
  if (testing_.workload && (!is_of_registers || !testing_.promises.empty()))
    throw BadInput("`workload` excludes `workload_name` and `promises`");
  checks_ = checks_with(entry);
  if (is_of_registers && !std::ranges::contains(testing_.promises, "keeps_writes"))
    checks_.assign(black_box_checks().begin(), black_box_checks().end());
  if (is_of_registers && !testing_.workload) checks_.push_back(FinalReads::kInTime);
}

std::unique_ptr<Cluster> GuestKind::make_cluster() const {
  return std::make_unique<GuestCluster>(
      testing_, testing_.workload
                    ? std::make_unique<workload::Modelled>(*testing_.workload)
                    : workload::entry_named(testing_.workload_name)
                          .make({testing_.promises.begin(), testing_.promises.end()}));
}

std::string GuestKind::describe(const Scenario& scenario, std::uint32_t nodes) const {
  const std::string counted = NodeKind::describe(scenario, nodes);
  if (!is_rescaled(scenario)) return counted;
  return counted + ", whose clocks count " + std::to_string(scenario.node_time_scale_ms) +
         " ms in " + std::to_string(scenario.time_scale_ms);
}

void GuestKind::fit(Scenario& scenario) const {
  if (sound_ != nullptr) return sound_->fit(scenario);
  if (scenario.time_scale_ms == 0 || scenario.node_time_scale_ms > 0 || testing_.clock_speed > 1)
    return;
  scenario.node_time_scale_ms =
      std::clamp<std::int64_t>(testing_.election_timeout.count(), 0, reading::kLongestMs);
  if (scenario.node_time_scale_ms > 0) return;
  if (!failover_) failover_ = measure_failover(*this);
  scenario.node_time_scale_ms = election_timeout_ms(*failover_, scenario.time_scale_ms);
}

void GuestKind::pin(Scenario& scenario) const {
  if (!is_rescaled(scenario)) scenario.time_scale_ms = scenario.node_time_scale_ms = 0;
}

std::vector<ScenarioChange> GuestKind::simplifications() const {
  std::vector<ScenarioChange> changes = NodeKind::simplifications();
  changes.emplace_back([](Scenario& of) { of.sometimes_percent = Scenario().sometimes_percent; });
  return changes;
}

std::vector<NamedScenario> GuestKind::scenarios() const {
  static const std::vector<Swarm> kSwarms = trimmed_swarms(format(), Sweep::of_cheap_runs);
  return named_scenarios(kSwarms);
}

std::vector<std::string> GuestKind::probes_of(const std::vector<Scenario>& /*scenarios*/) const {
  const std::set<std::string> sorted(testing_.probes.begin(), testing_.probes.end());
  return {sorted.begin(), sorted.end()};
}

std::vector<KnownMistake> GuestKind::known_mistakes() const {
  std::vector<KnownMistake> known;
  for (const Testing::Mistake& mistake : testing_.mistakes)
    known.push_back({mistake.name, mistake.about, mistake.source});
  return known;
}

std::unique_ptr<NodeKind> GuestKind::with_mistake(const std::string& name) const {
  const std::string named = "Testing::mistakes: " + reading::in_quotes(name);
  if (std::ranges::count(testing_.mistakes, name, &Testing::Mistake::name) > 1)
    throw BadInput(named + " is the name of more than one");
  const auto mistake = std::ranges::find(testing_.mistakes, name, &Testing::Mistake::name);
  if (!mistake->switch_on) throw BadInput(named + " has no `switch_on`");
  Testing changed = testing_;
  mistake->switch_on(changed);
  auto mistaken = std::make_unique<GuestKind>(std::move(changed), program(), source());
  mistaken->mutable_traits().mistake = name;
  mistaken->sound_ = this;
  return mistaken;
}

}  // namespace quorate::sim
