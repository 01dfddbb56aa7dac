#include "sim/sweep/tally.h"

#include "sim/fault/variations.h"
#include "sim/scenario/scenario_json.h"
#include "sim/scenario/scenario_names.h"
#include "sim/search/run.h"
#include "sim/sweep/failure_place.h"
#include "sim/sweep/schedule.h"
#include "sim/sweep/story.h"
#include "sim/sweep/sums.h"
#include "sim/world/digest.h"

namespace quorate::sim {

namespace {

std::uint32_t bit_of(FaultKind kind) { return 1u << static_cast<unsigned>(kind); }

std::uint32_t fault_kinds_of(const Scenario& scenario) {
  std::uint32_t kinds = random_fault_kinds(scenario);
  for (const FaultEntry& entry : scenario.faults) kinds |= bit_of(entry.fault);
  return kinds;
}

}  // namespace

Tally::Tally(const Subject& subject, const std::vector<Scenario>& scenarios)
    : subject_(subject),
      scenarios_(scenarios),
      spent_us_(scenarios.size()),
      struck_(scenarios.size()) {
  result_.program = subject.program();
  result_.mistake = subject.mistake();
  for (const std::string& name : subject.probes_of(scenarios)) result_.probes.push_back({name, 0});
  for (const Scenario& scenario : scenarios) {
    reports::SweptScenario& swept = result_.scenarios.emplace_back();
    swept.file = scenario.file;
    swept.about = scenario.about;
    swept.path = project_path(subject.path_of(scenario));
    swept.fingerprint = reports::fingerprint_of(write_scenario(scenario));
    swept.is_swarm = is_swarm(scenario);
    runs_by_kinds_[fault_kinds_of(scenario)] = 0;  // these could meet
  }
}

void Tally::add(const PlannedRun& run, const RunSummary& summary) {
  reports::SweptScenario& swept = result_.scenarios[run.scenario];
  Digest digest;
  digest.add(run.seed);
  digest.add(summary.digest);
  swept.digest += digest.value();
  result_.digest += digest.value();
  ++swept.runs;
  ++result_.runs;
  if (!summary.is_judged) ++result_.not_judged;
  spent_us_[run.scenario] += summary.took_us;

  ++runs_by_kinds_[summary.faults.kinds];
  StruckFaults& struck = struck_[run.scenario];
  if (swept.runs == 1) struck = summary.faults;
  struck.any_drawn = struck.any_drawn || summary.faults.any_drawn;
  keep_common(struck.idle, summary.faults.idle);

  if (summary.violated) add_broken(run, summary);
}

void Tally::add_broken(const PlannedRun& run, const RunSummary& summary) {
  ++result_.violations;
  ++result_.scenarios[run.scenario].violations;
  const Violated& violated = *summary.violated;
  const reports::Failure part{.check = violated.check,
                              .place = failure_place(violated, scenarios_[run.scenario]),
                              .broken = {{run.scenario, 1, {run.seed}}},
                              .quickest = {summary.events, run.scenario, run.seed}};
  for (const reports::BrokenSeeds& broken : add_failure(result_, part).broken)
    if (broken.scenario == run.scenario && broken.seeds.front() == run.seed)
      firsts_[{run.scenario, run.seed}] = violated;
}

void Tally::end_round(const Subject::Covered& covered) {
  if (result_.runs > runs_before_round_) add_covered(result_, covered, runs_before_round_ == 0);
  runs_before_round_ = result_.runs;
}

void Tally::count_fault_pairs() {
  const std::vector<Name<FaultKind>> kinds = names<FaultKind>();
  for (const Name<FaultKind>& one : kinds) {
    for (const Name<FaultKind>& other : kinds) {
      if (one.word >= other.word) continue;
      const std::uint32_t both = bit_of(one.value) | bit_of(other.value);
      std::optional<std::uint64_t> met;  // nothing: they could not
      for (const auto& [struck, count] : runs_by_kinds_)
        if ((struck & both) == both) met = met.value_or(0) + count;
      if (met) add_fault_pair(result_, {std::string(one.word), std::string(other.word), *met});
    }
  }
}

void Tally::name_idle_faults(std::size_t index) {
  const Scenario& scenario = scenarios_[index];
  reports::SweptScenario& swept = result_.scenarios[index];
  // A broken run ends before its later faults.
  if (swept.runs == 0 || swept.violations > 0) return;
  for (const std::size_t fault : struck_[index].idle)
    swept.idle_faults.push_back(place_of_fault(scenario, fault, scenario.faults[fault].fault));
  if (swept.is_swarm && !struck_[index].any_drawn)
    swept.idle_faults.emplace_back("/random_faults: all of them");
}

void Tally::tell_stories() {
  const auto story = [this](const RunId& run) {
    const std::optional<reports::ReplayResult>& told = result_.scenarios[run.first].first;
    if (told && told->seed == run.second) return *told;
    return story_of(subject_, scenarios_[run.first], run.second, firsts_.at(run));
  };
  for (const auto& [run, violated] : firsts_)
    if (auto& first = result_.scenarios[run.first].first; !first) first = story(run);
  for (std::size_t i = 0; i < result_.failures.size(); ++i) {
    const reports::BrokenSeeds& broken = result_.failures[i].broken.front();
    if (gets_story(result_.failures, i))
      result_.failures[i].first = story({broken.scenario, broken.seeds.front()});
  }
}

reports::SweepResult Tally::finish() {
  for (std::size_t i = 0; i < scenarios_.size(); ++i) {
    result_.scenarios[i].seconds = static_cast<double>(spent_us_[i]) / 1e6;
    name_idle_faults(i);
  }
  if (result_.violations > 0) result_.not_looked_at.clear();
  count_fault_pairs();
  tell_stories();
  return std::move(result_);
}

}  // namespace quorate::sim
