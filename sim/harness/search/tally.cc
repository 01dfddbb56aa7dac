#include "sim/harness/search/tally.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "core/base/bad_input.h"
#include "core/base/config/config.h"
#include "reports/model/waivers.h"
#include "reports/model/warning.h"
#include "sim/harness/explain/fault_notices.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/explain/repository_path.h"
#include "sim/harness/fault/variations.h"
#include "sim/harness/saved/failure_file.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/failure_story.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/shared_imports.h"
#include "sim/harness/search/sums.h"
#include "sim/harness/world/digest.h"
#include "sim/support/endings/groups.h"

namespace quorate::sim {

namespace {

FaultKindSet possible_faults(const Scenario& scenario) {
  FaultKindSet kinds = random_fault_kinds(scenario);
  for (const FaultEntry& entry : scenario.faults) kinds |= bit_of(entry.fault);
  return kinds;
}

}  // namespace

Tally::Tally(const NodeKind& kind, const std::vector<Scenario>& scenarios,
             const KnownFailures& known, bool history, bool tells_each_scenario,
             std::uint64_t first_seed)
    : kind_(kind),
      scenarios_(scenarios),
      known_(known),
      history_(history),
      tells_each_scenario_(tells_each_scenario || history || kind.shares_process()),
      probe_counts_(kind.traits().counted_probes.size()),
      spent_us_(scenarios.size()),
      struck_(scenarios.size()),
      ineffective_(scenarios.size()) {
  result_.program = std::filesystem::path(kind.program()).filename().string();
  result_.source = source_in_repository(kind);
  result_.subject = kind.subject(scenarios);
  result_.system = kind.system_id();
  result_.scenario_noun = kind.traits().scenario_noun;
  result_.version = QUORATE_VERSION;
  result_.first_seed = first_seed;
  result_.grouping = FailureFile::kPresentGrouping;
  result_.mistake = kind.mistake();
  result_.injected.emplace();
  for (const std::string& name : kind.probes_of(scenarios)) result_.probes.push_back({name, 0});
  const std::vector<std::string> paths = scenario_paths(kind, scenarios);
  for (const Scenario& scenario : scenarios) {
    reports::SweptScenario& swept = result_.scenarios.emplace_back();
    swept.file = scenario.file;
    swept.about = kind.traits().secrets.hidden_in(scenario.about);
    swept.path = paths[result_.scenarios.size() - 1];
    swept.fingerprint = reports::fingerprint_of(write_scenario(kind.format(), scenario));
    swept.is_swarm = is_swarm(scenario);
    swept.together_of = kind.together_of(scenario).value_or(0);
    runs_by_kinds_[possible_faults(scenario)] = 0;  // these could meet
  }
}

bool Tally::add(const PlannedRun& run, const RunResult& result) {
  reports::SweptScenario& swept = result_.scenarios[run.scenario];
  if (result.is_bad_input())
    throw BadInput(result.cannot_run() + "\n\nThe whole run:\n  " +
                   kind_.repro(swept.file, run.seed));
  Digest digest;
  digest.add(run.seed);
  digest.add(result.digest);
  swept.digest += digest.value();
  result_.digest += digest.value();
  swept.events += result.happenings;
  swept.cost += result.cost();
  swept.aimed_faults.add(result.aimed_faults);
  add_longest(swept.longest, {result.happenings, run.seed});
  if (++swept.runs == 1) samples_.push_back({run.scenario, run.seed, result.digest});
  ++result_.runs;
  add_missing_verdict(run, result);
  for (const auto& [one, count] : result.coverage.observations) {
    if (const std::string key = warned_key(one); !key.empty())
      add_warned_run(swept.warned, key, {run.seed, kind_.repro(swept.file, run.seed)});
    if (one.kind == Observation::Kind::waiver)
      add_warned_run(swept.waived, waiver_key(one), {run.seed, kind_.repro(swept.file, run.seed)});
  }
  if (result.coverage.skip_reason && ++swept.skipped == 1)
    swept.skip_reason = *result.coverage.skip_reason;
  if (result.coverage.repeats_imports && run.seed >= result_.first_seed + kCheckpointsPerBlock &&
      !result.coverage.skip_reason && !result.has_failed() && !result.is_given_up())
    ++swept.repeated_imports;
  spent_us_[run.scenario] += result.took_us;
  if (const auto& tests = result.coverage.tests; tests.size() <= run.scenario)
    for (std::size_t nth = 0; nth < tests.size(); ++nth)
      add_together(result_.scenarios[run.scenario - tests.size() + nth].together, tests[nth]);

  add_faults(run, result);
  add_effects(run, result);
  if (!result.is_given_up() || result.happenings > 0) add_coverage(result.coverage);
  // A run whose process has died does not say what it has left out.
  if (result.happenings > 0 || (!result.is_given_up() && !result.has_failed()))
    add_gaps(result.coverage.not_looked_at);
  return result.violated() && add_broken(run, result);
}

bool Tally::add_repeated(const PlannedRun& run, const RunResult& result) {
  add_missing_verdict(run, result);
  return result.violated() && add_broken(run, result);
}

void Tally::add_missing_verdict(const PlannedRun& run, const RunResult& result) {
  reports::SweptScenario& swept = result_.scenarios[run.scenario];
  if (result.is_given_up() || result.open_check) ++result_.not_judged;
  if (result.is_given_up() || !result.cannot_run().empty()) {
    reports::GivenUp::Run named{
        run.seed, result.cannot_run().empty() ? reports::kAtLimit : result.cannot_run(),
        kind_.repro(swept.file, run.seed)};
    if (swept.given_up.runs == 0) named.waits = clues_of(result.failure_details.waits);
    named.nodes = result.failure_details.nodes;
    add_given_up(result.is_given_up() ? swept.given_up : swept.unrepeated, {1, run.seed, {named}});
  }
}

const RunResult* Tally::told_run(const PlannedRun& run) const {
  const auto found = firsts_.find({run.scenario, run.seed});
  return found == firsts_.end() ? nullptr : &found->second.result;
}

bool Tally::add_broken(const PlannedRun& run, RunResult result) {
  const std::optional<reports::ReplayResult> told =
      story_with_cause(kind_, scenarios_[run.scenario], run.seed, result, history_);
  ++result_.violations;
  known_.warn_of_guesses(*result.violated(), scenarios_[run.scenario], result_.observations);
  const bool is_first_of_scenario = ++result_.scenarios[run.scenario].violations == 1;
  std::set<std::string> places;
  bool is_news = false;
  for (const Violated& one : failures_in(*result.violated())) {
    const auto usual_seed = one.is_at_extreme_speed ? std::nullopt : std::optional(run.seed);
    const Signature signature = signature_of(one, scenarios_[run.scenario]);
    reports::Failure part{.check = one.check,
                          .place = known_.place_of(one, scenarios_[run.scenario]),
                          .broken = {{run.scenario, 1, {run.seed}, usual_seed}},
                          .quickest = {result.happenings, run.scenario, run.seed},
                          .extreme_runs = one.is_at_extreme_speed ? 1U : 0U,
                          .message = one.sentence,
                          .test = one.test,
                          .signature = signature};
    if (!places.insert(part.place).second) continue;
    // After a delay that a test need not tolerate, a timeout may fail at the line of a known flake.
    const bool may_be_timeout =
        one.is_at_extreme_speed && signature.line != 0 && known_.has(one.check, part.place);
    if (!one.finding.message.empty() && !may_be_timeout)
      part.messages.push_back({run.scenario, run.seed, one.finding.message});
    // Without a message of its own, or for a hang, only the group shows what a known file covers.
    if (const std::string place = place_text(signature);
        place != part.place && !may_be_timeout &&
        (!signature.waiting.empty() ||
         (part.messages.empty() && !known_.has_group_of(one, scenarios_[run.scenario]))))
      part.messages.push_back({run.scenario, run.seed, place});
    if (std::set<std::string> lines = lines_of(one.finding); !lines.empty())
      part.sources.insert(std::move(lines));
    const reports::Failure& failure = add_failure(result_, part);
    for (const reports::BrokenSeeds& broken : failure.broken)
      if (broken.scenario == run.scenario &&
          (broken.seeds.front() == run.seed || broken.told_seed() == run.seed))
        if (const RunId id{run.scenario, run.seed}; !firsts_.contains(id))
          firsts_.emplace(id, First{result, told});
    const auto index = static_cast<std::size_t>(&failure - result_.failures.data());
    const bool is_first = runs_of(failure) == 1 && gets_story(result_.failures, index);
    is_news = is_news || ((is_first_of_scenario || is_first) && !known_.has(one.check, part.place));
  }
  if (places.size() > 1)
    add_joint_failures(result_,
                       {run.scenario, result.violated()->check, {places.begin(), places.end()}, 1});
  return is_news;
}

void Tally::add_faults(const PlannedRun& run, const RunResult& result) {
  for (const FaultFate& fate : result.fault_fates)
    if (fate.injection != FaultFate::Injection::never)
      result_.injected->add(row_of(fate.kind).family);
  Struck& struck = struck_[run.scenario];
  const std::size_t listed = scenarios_[run.scenario].faults.size();
  struck.listed.resize(listed);
  FaultKindSet kinds = 0;
  for (std::size_t i = 0; i < result.fault_fates.size(); ++i) {
    if (result.fault_fates[i].injection != FaultFate::Injection::in_time) continue;
    kinds |= bit_of(result.fault_fates[i].kind);
    if (i < listed)
      struck.listed[i] = true;
    else
      struck.any_drawn = true;
  }
  // Nothing is known of these if the run has no result.
  for (std::size_t i = result.fault_fates.size(); i < listed; ++i) struck.listed[i] = true;
  ++runs_by_kinds_[kinds];

  // A run whose process has died does not say which faults it has drawn.
  const bool has_drawn = result.happenings > 0 ? !result.fault_fates.empty()
                                               : possible_faults(scenarios_[run.scenario]) != 0;
  if (result.has_ended_by_failure())
    result_.runs_with_faults.ended_by_failure += has_drawn ? 1 : 0;
  else if (result.faults > 0 && !result.is_given_up())
    ++result_.runs_with_faults.finished;
}

void Tally::add_effects(const PlannedRun& run, const RunResult& result) {
  Ineffective& sum = ineffective_[run.scenario];
  const bool is_first = result_.scenarios[run.scenario].runs == 1;
  const bool is_lowest = is_first || run.seed < sum.seed;
  if (is_first) sum.fates = result.fault_fates;
  if (is_lowest) {
    sum.seed = run.seed;
    sum.workload_ended_at = result.workload_ended_at;
  }
  sum.fates.resize(std::min(
      {sum.fates.size(), result.fault_fates.size(), scenarios_[run.scenario].faults.size()}));
  for (std::size_t i = 0; i < sum.fates.size(); ++i) {
    NoEffect& so_far = sum.fates[i].no_effect;
    const NoEffect here = result.fault_fates[i].no_effect;
    if (here == NoEffect::none || (is_lowest && so_far != NoEffect::none)) so_far = here;
  }
}

void Tally::add_coverage(const Coverage& coverage) {
  for (std::size_t i = 0; i < coverage.probe_counts.size(); ++i)
    probe_counts_[i] += coverage.probe_counts[i];
  for (const auto& [probe, count] : coverage.reached) add_probe(result_, {probe, count});
  add_observations(result_, coverage.observations);
  add_evidence(result_, coverage.evidence);
  for (const auto& [verb, requests] : coverage.requests)
    add_requests(result_, {verb, requests.asked, requests.answered});
}

void Tally::add_gaps(const std::vector<std::string>& not_looked_at) {
  if (!std::exchange(has_coverage_, true)) result_.not_looked_at = not_looked_at;
  keep_common(result_.not_looked_at, not_looked_at);
}

void Tally::count_fault_pairs(reports::SweepResult& sum) const {
  for (const FaultRow& one : kFaultRows) {
    for (const FaultRow& other : kFaultRows) {
      if (one.word >= other.word || one.needs_cause || other.needs_cause) continue;
      const FaultKindSet both = bit_of(one.kind) | bit_of(other.kind);
      std::optional<std::uint64_t> met;  // nothing: they could not
      for (const auto& [struck, count] : runs_by_kinds_)
        if ((struck & both) == both) met = met.value_or(0) + count;
      if (met) add_fault_pair(sum, {std::string(one.word), std::string(other.word), *met});
    }
  }
}

std::vector<std::string> Tally::idle_faults(std::size_t index) const {
  const Scenario& scenario = scenarios_[index];
  const reports::SweptScenario& swept = result_.scenarios[index];
  std::vector<std::string> idle;
  // A broken run ends before its later faults.
  if (swept.runs == 0 || swept.violations > 0) return idle;
  for (std::size_t fault = 0; fault < scenario.faults.size(); ++fault)
    if (!struck_[index].listed[fault])
      idle.push_back(place_of_fault(scenario, fault, scenario.faults[fault].fault));
  if (swept.is_swarm && !struck_[index].any_drawn) idle.emplace_back("/random_faults: all of them");
  return idle;
}

const reports::ReplayResult& Tally::story(const RunId& run, const std::string& place) {
  First& first = firsts_.at(run);
  if (const auto told = first.stories_by_place.find(place); told != first.stories_by_place.end())
    return told->second;
  const Scenario& scenario = scenarios_[run.first];
  if (!first.story) first.story = story_of(kind_, scenario, run.second, first.result, history_);
  if (!first.failures_by_place.contains(place))
    for (const Violated& one : failures_in(*first.result.violated()))
      first.failures_by_place.emplace(known_.place_of(one, scenario), one);
  const Violated& failure = first.failures_by_place.at(place);
  return first.stories_by_place[place] =
             story_about(kind_, scenario, failure, known_.has(failure.check, place),
                         copy_about(*first.story, failure));
}

void Tally::tell_stories(reports::SweepResult& sum) {
  std::set<RunId> told_runs;
  for (std::size_t i = 0; i < sum.failures.size(); ++i) {
    reports::Failure& failure = sum.failures[i];
    if (!gets_story(sum.failures, i)) {
      failure.message.clear();  // it gets no file
      continue;
    }
    const RunId run{failure.broken.front().scenario, failure.broken.front().told_seed()};
    failure.first = story(run, failure.place);
    told_runs.insert(run);
  }
  for (const auto& [run, first] : firsts_) {
    std::optional<reports::ReplayResult>& told = sum.scenarios[run.first].first;
    if (told) continue;
    const Scenario& scenario = scenarios_[run.first];
    const Violated& violated = *first.result.violated();
    // A test's own output is the report of its failure, and only a replay gives that.
    const bool is_worth_replay =
        tells_each_scenario_ || told_runs.contains(run) || violated.check == reports::kTestCheck;
    told = is_worth_replay ? story(run, known_.place_of(violated, scenario))
                           : outline_about(kind_, scenario, run.second, first.result);
  }
}

reports::SweepResult Tally::sum() {
  reports::SweepResult sum = result_;
  for (std::size_t i = 0; i < scenarios_.size(); ++i) {
    sum.scenarios[i].seconds = static_cast<double>(spent_us_[i]) / 1e6;
    sum.scenarios[i].idle_faults = idle_faults(i);
    if (const Ineffective& faults = ineffective_[i]; sum.scenarios[i].runs > 0)
      sum.scenarios[i].notices =
          fault_notices(scenarios_[i], faults.seed, faults.fates, faults.workload_ended_at);
  }
  for (std::size_t i = 0; i < probe_counts_.size(); ++i)
    if (probe_counts_[i] > 0)
      add_probe(sum, {std::string(kind_.traits().counted_probes[i]), probe_counts_[i]});
  count_fault_pairs(sum);
  tell_stories(sum);
  return sum;
}

}  // namespace quorate::sim
