#include "sim/harness/search/sweep_start.h"

#include <algorithm>
#include <utility>

#include "sim/harness/fault/site_faults.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/scenario_source.h"
#include "sim/harness/search/sweep.h"
#include "sim/harness/world/cannot_run.h"

namespace quorate::sim {

namespace {

// Inserts the scenario at its place among the kind's, and returns its index.
std::size_t add_default(const NodeKind& kind, const std::string& name, SweepStart& start) {
  const std::vector<NamedScenario> all = kind.scenarios();
  const auto rank = [&all](const std::string& of) {
    return std::ranges::find(all, of, &NamedScenario::name);
  };
  const auto before = std::ranges::count_if(
      start.scenarios, [&](const Scenario& one) { return rank(one.file) < rank(name); });
  start.scenarios.insert(start.scenarios.begin() + before, unfitted_scenario(kind, name));
  const auto shift = [before](std::size_t& index) {
    if (std::cmp_greater_equal(index, before)) ++index;
  };
  for (SweepStart::Run& run : start.runs) shift(run.planned.scenario);
  if (start.tour) shift(*start.tour);
  return static_cast<std::size_t>(before);
}

std::vector<PlannedRun> runs_before_sites(const std::vector<Scenario>& scenarios, SweepPlan plan) {
  plan.has_costly_runs = true;
  const auto first = std::ranges::find_if(scenarios, aims_at_sites) - scenarios.begin();
  std::vector<PlannedRun> runs = Schedule(scenarios, plan, 1).next_round(0);
  std::erase_if(runs,
                [&](const PlannedRun& run) { return std::cmp_greater_equal(run.scenario, first); });
  return runs;
}

void make_first_runs(const NodeKind& kind, const SweepOptions& options, Tours& tours,
                     SweepStart& start) {
  const std::vector<PlannedRun> early = runs_before_sites(start.scenarios, options.plan);
  const std::vector<std::uint64_t>& tour_seeds = start.prepared.tours->seeds;
  const bool counts_tours = start.tour && options.plan.shard.number == 1;
  std::uint64_t violations = 0;
  Deadline deadline = options.deadline;
  const auto order = [&](std::size_t nth) {
    RunOrder next = nth < early.size()
                        ? RunOrder{start.scenarios[early[nth].scenario], early[nth].seed}
                        : tours.order(nth - early.size(), counts_tours);
    if (!options.keep_going) next.options.finds_cause_of_loss = false;  // its story will
    next.options.checks_repeats = next.options.checks_repeats && RepeatSample::has_seed(next.seed);
    return next;
  };
  const auto take = [&](std::size_t nth, const RunResult& run) {
    const bool is_tour = nth >= early.size();
    if (is_tour) tours.add(run);
    if (is_tour && !start.tour && run.has_failed() && !start.prepared.failed_trial)
      start.prepared.failed_trial = {start.prepared.tours->scenario.file,
                                     tour_seeds[nth - early.size()]};
    if (is_tour && !counts_tours) return !tours.is_complete();
    start.runs.push_back(
        {is_tour ? PlannedRun{*start.tour, tour_seeds[nth - early.size()]} : early[nth], run});
    violations += run.has_failed() ? 1 : 0;
    if (options.progress) options.progress(start.runs.size(), 0, violations);
    if (run.violated() && options.known.first_new(
                              *run.violated(), start.scenarios[start.runs.back().planned.scenario]))
      deadline = options.deadline.leaving(options.most_reserve_us());
    // Shards must agree on their scenarios, so each of them finishes the tours.
    const bool is_late =
        !options.plan.runs_each_scenario && options.plan.shard.count == 1 && deadline.has_passed();
    start.is_all = is_late || (!options.keep_going && run.has_failed());
    return !start.is_all && !tours.is_complete();
  };
  try {
    run_all(kind, early.size() + tour_seeds.size(), order, options.jobs, take);
  } catch (const CannotRun& why) {
    if (start.runs.empty()) throw;
    start.why_spoiled = why.what();
  }
  start.is_all = start.is_all || !tours.is_complete();
}

// Runs the tours if the sweep needs them, and fits the scenarios.
void find_sites(const NodeKind& kind, bool is_default, const SweepOptions& options,
                SweepStart& start) {
  const std::optional<TourPlan>& plan = start.prepared.tours;
  if (plan && (is_default || std::ranges::any_of(start.scenarios, aims_at_sites))) {
    for (Scenario& scenario : start.scenarios)
      if (!aims_at_sites(scenario)) kind.fit(scenario);
    if (is_default) {
      start.tour = start.scenarios.size();
      start.scenarios.push_back(plan->scenario);
    }
    Tours tours(*plan);
    make_first_runs(kind, options, tours, start);
    if (start.is_all) return;
    for (const std::string& further : kind.learn(tours))
      if (is_default) add_default(kind, further, start);
  }
  for (Scenario& scenario : start.scenarios) kind.fit(scenario);
}

bool is_planned(const FailedTrial& trial, const SweepPlan& plan, const SweepStart& start) {
  return !start.is_all && trial.seed >= plan.first_seed && trial.seed <= plan.last_seed &&
         std::ranges::contains(start.scenarios, trial.scenario, &Scenario::file);
}

void add_failed_trial(const NodeKind& kind, const SweepOptions& options, SweepStart& start) {
  const std::optional<FailedTrial>& trial = start.prepared.failed_trial;
  if (!trial || is_planned(*trial, options.plan, start)) return;
  const Scenario& scenario = start.scenarios.emplace_back(find_scenario(kind, trial->scenario));
  start.trial = {{start.scenarios.size() - 1, trial->seed},
                 run_one(kind, scenario, trial->seed, {})};
}

}  // namespace

SweepStart start_sweep(const NodeKind& kind, std::vector<Scenario> scenarios, bool is_default,
                       const SweepOptions& options) {
  SweepStart start{kind.prepare(scenarios), std::move(scenarios)};
  if (options.on_prepared) options.on_prepared(start.prepared);
  // A user who names scenarios also wants to know what those show.
  start.is_all = start.prepared.failed_trial && is_default && !options.keep_going;
  if (!start.is_all) find_sites(kind, is_default, options, start);
  if (start.prepared.late && is_default && !start.is_all)
    start.late = add_default(kind, start.prepared.late->name, start);
  add_failed_trial(kind, options, start);
  return start;
}

}  // namespace quorate::sim
