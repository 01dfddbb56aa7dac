#include "sim/harness/search/sweep.h"

#include <algorithm>
#include <utility>

#include "reports/model/test_outcome.h"
#include "sim/harness/explain/replay.h"
#include "sim/harness/run/repeats.h"
#include "sim/harness/run/warm_workers.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/harness/saved/links.h"
#include "sim/harness/search/merge.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/support/workers/supervisor.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

namespace {

constexpr std::size_t kLongRound = 2048;  // no more runs are announced to the workers

SweepPlan plan_for(const NodeKind& kind, const std::vector<Scenario>& scenarios, SweepPlan plan,
                   const SweepStart* start) {
  if (start && start->late) plan.late[*start->late] = start->prepared.late->work;
  plan.has_costly_runs = !kind.shares_process();
  plan.is_of_tests = kind.traits().scenario_noun == reports::kTestNoun;
  for (std::size_t i = 0; i < scenarios.size(); ++i)
    if (const auto tests = kind.together_of(scenarios[i])) plan.together_of[i] = *tests;
  return plan;
}

void favour_failed_tests(const Violated& violated, const std::vector<Scenario>& tests,
                         Schedule& schedule) {
  for (const Violated& one : failures_in(violated))
    if (const auto test = std::ranges::find(tests, one.test, &Scenario::file); test != tests.end())
      schedule.favour(static_cast<std::size_t>(test - tests.begin()));
}

// Returns the scenario's entry in Prepared::runs_with_seed_0, or null.
const RunResult* prepared_run(const SweepStart* start, const Scenario& scenario) {
  if (start == nullptr) return nullptr;
  const auto found = start->prepared.runs_with_seed_0.find(scenario.file);
  return found == start->prepared.runs_with_seed_0.end() ? nullptr : &found->second;
}

}  // namespace

Sweeper::Sweeper(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                 const SweepOptions& options, SweepStart* start)
    : kind_(kind),
      scenarios_(scenarios),
      options_(options),
      start_(start),
      plan_(plan_for(kind, scenarios, options.plan, start)),
      schedule_(scenarios, plan_, std::max(options.jobs.count, 1)),
      tally_(kind, scenarios, options.known, options.history, options.tells_each_scenario,
             plan_.first_seed) {
  for (std::size_t i = 0; i < scenarios.size(); ++i)
    if (kind.has_failed_before(scenarios[i])) schedule_.favour(i);
}

Sweeper::Sweeper(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                 const SweepOptions& options)
    : Sweeper(kind, scenarios, options, nullptr) {}

Sweeper::Sweeper(const NodeKind& kind, SweepStart& start, const SweepOptions& options)
    : Sweeper(kind, start.scenarios, options, &start) {}

// Leaves out the runs that the interrupted sweep has counted.
void Sweeper::take_first_runs() {
  std::vector<std::uint64_t> seen(scenarios_.size());
  bool has_news = false;
  for (const auto& [planned, run] : start_->runs) {
    if (earlier_ && ++seen[planned.scenario] <= earlier_->scenarios[planned.scenario].runs)
      continue;
    has_news = tally_.add(planned, run) || has_news;
    note_if_cheapest(planned, run);
    if (start_->is_scheduled(planned.scenario)) schedule_.played(planned, run.took_us, run.cost());
  }
  is_spoiled_ = !start_->why_spoiled.empty();
  if (is_spoiled_) tally_.add(start_->runs.back().planned, without_verdict(start_->why_spoiled));
  for (std::size_t i = 0; i < scenarios_.size(); ++i)
    if (start_->is_all || !start_->is_scheduled(i)) schedule_.drop(i);
  if (has_news && options_.checkpoint) options_.checkpoint(so_far());
}

// Every shard has met it, and the first one counts it. A sweep that stops at its first failure
// reports that of the named scenarios instead, if they have one.
void Sweeper::take_failed_trial() {
  const auto& [planned, run] = *start_->trial;
  const bool is_counted = tally_.swept(planned.scenario).runs > 0 ||
                          (earlier_ && earlier_->scenarios[planned.scenario].runs > 0);
  if (plan_.shard.number == 1 && !is_counted && (options_.keep_going || tally_.violations() == 0))
    tally_.add(planned, run);
}

void Sweeper::fit_late_scenario() {
  kind_.fit(start_->scenarios[*std::exchange(start_->late, std::nullopt)]);
}

std::string Sweeper::continue_from(reports::SweepResult earlier) {
  const reports::SweepResult own = so_far();
  if (const std::string why = sweep_difference(earlier, own); !why.empty()) return why;
  if (earlier.shards.included != own.shards.included) return "it holds other shards";
  if (!earlier.resume || earlier.resume->build != options_.build)
    return "another build of the program has written it";
  if (start_ && start_->late && earlier.scenarios[*start_->late].runs > 0) fit_late_scenario();
  if (!repeats(earlier)) return "its seeds are no longer the same runs";
  for (std::size_t i = 0; i < scenarios_.size(); ++i)
    schedule_.skip(i, earlier.scenarios[i].runs, earlier.scenarios[i].seconds * 1e6,
                   earlier.scenarios[i].events);
  earlier.kept.clear();
  earlier.interrupted = false;
  earlier_ = std::move(earlier);
  return {};
}

// Also gives the stories their histories, which a result file does not hold.
bool Sweeper::repeats(reports::SweepResult& earlier) const {
  const std::vector<reports::Resume::Sample>& samples = earlier.resume->samples;
  bool is_same = true;
  const auto order = [&](std::size_t nth) {
    return RunOrder{scenarios_[samples[nth].scenario], samples[nth].seed};
  };
  // An interrupt must not drop the earlier result. It is checked again when it is next continued.
  run_all(kind_, samples.size(), order, {options_.jobs.count},
          [&](std::size_t nth, const RunResult& run) {
            is_same = run.digest == samples[nth].digest;
            return is_same;
          });
  const auto repeat = [&](std::size_t scenario, std::optional<reports::ReplayResult>& story) {
    if (!story || !is_same) return;
    reports::ReplayResult again =
        replay(kind_, scenarios_[scenario], story->seed, {.history = options_.history});
    if (Supervisor::calls_off()) return;
    if (story->not_judged == reports::kTooLong && !again.violations.empty())
      story = again;  // it was cut short
    is_same = again.digest == story->digest;
    story->history_lines = std::move(again.history_lines);
  };
  for (std::size_t i = 0; i < scenarios_.size(); ++i) repeat(i, earlier.scenarios[i].first);
  for (reports::Failure& failure : earlier.failures)
    repeat(failure.broken.front().scenario, failure.first);
  return is_same;
}

// Of a run that the tally has. One at an extreme speed may be tolerated.
bool Sweeper::fails(const RunResult& run) {
  if (!run.violated() || !run.violated()->is_at_extreme_speed) return run.has_failed();
  const reports::SweepResult sum = tally_.sum();
  return sum.violations > known_runs(sum);
}

// A failure that ends the sweep gets a story, whose run finds the cause of a loss as well.
RunOrder Sweeper::order_for(const PlannedRun& run) const {
  RunOptions options{.finds_cause_of_loss = options_.keep_going};
  if (plan_.together_of.contains(run.scenario)) options.suite_ends_at_us = suites_end_at_us_;
  if (plan_.has_costly_runs) options.checks_repeats = RepeatSample::has_seed(run.seed);
  return {scenarios_[run.scenario], run.seed, options};
}

// Without a time limit the choice must be the same on every machine. The work of a test that
// computes says little about its time. A run in which a node goes down is preferred, since only
// that shows whether a recovery repeats.
void Sweeper::note_if_cheapest(const PlannedRun& planned, const RunResult& run) {
  if (!plan_.has_costly_runs || has_repeated_ || run.has_failed() || run.is_given_up() ||
      run.coverage.skip_reason)
    return;
  const auto rank = [this](const RunResult& one) {
    const bool has_stayed_up = std::ranges::none_of(one.fault_fates, [](FaultFate fate) {
      return fate.injection != FaultFate::Injection::never && row_of(fate.kind).takes_node_down;
    });
    const bool goes_by_time = plan_.lasts_us && plan_.is_of_tests;
    return std::pair(has_stayed_up && !plan_.is_of_tests,
                     goes_by_time ? static_cast<std::uint64_t>(one.took_us) : one.cost());
  };
  if (!cheapest_ || rank(run) < rank(cheapest_->result)) cheapest_ = {planned, run};
}

// The second run counts only if it differs, or has no verdict.
void Sweeper::repeat_cheapest_run() {
  auto [planned, run] = *std::exchange(cheapest_, std::nullopt);
  has_repeated_ = true;
  if (is_spoiled_ || options_.jobs.is_interrupted()) return;
  try {
    if (auto differs = check_repeats(kind_, scenarios_[planned.scenario], planned.seed, run, {}))
      run.outcome = RunResult::Failed{std::move(*differs)};
  } catch (const CannotRun&) {  // the next round meets it again
  }
  if (Supervisor::calls_off() || !tally_.add_repeated(planned, run)) return;
  if (!options_.keep_going && fails(run))
    for (std::size_t i = 0; i < scenarios_.size(); ++i) schedule_.drop(i);
  if (options_.checkpoint) options_.checkpoint(so_far());
}

// A checkpoint takes time for each failure so far. So among hundreds, the new ones wait for others.
bool Sweeper::is_checkpoint_due(bool is_news, Pace& pace) {
  constexpr std::uint64_t kToldAtOnce = 20;
  news_ += is_news ? 1 : 0;
  const bool is_due = (is_news && (news_ <= kToldAtOnce || news_ >= told_news_ + told_news_ / 2)) ||
                      pace.is_due(options_.deadline.elapsed_us());
  if (is_due) told_news_ = news_;
  return is_due;
}

// Keeps warm workers busy during second runs and stories, and behind the round's slowest run. A
// long round loses little to these.
void Sweeper::expect(const std::vector<PlannedRun>& round) const {
  constexpr std::size_t kGuessesPerJob = 8;
  const auto jobs = static_cast<std::size_t>(options_.jobs.count);
  if (!plan_.has_costly_runs || jobs < 2 || round.size() > kLongRound) return;
  std::vector<RunOrder> orders;
  for (const PlannedRun& run : round) orders.push_back(order_for(run));
  for (const PlannedRun& run : schedule_.likely_after(round, kGuessesPerJob * jobs))
    if (!is_unfitted(run.scenario)) orders.push_back(order_for(run));
  kind_.warm_workers().expect(orders, options_.jobs);
}

void Sweeper::make_runs(const std::vector<PlannedRun>& runs, const Jobs& jobs, const Take& take) {
  std::size_t taken = 0;
  const auto order = [&](std::size_t nth) { return order_for(runs[nth]); };
  const auto take_nth = [&](std::size_t nth, const RunResult& outcome) {
    taken = nth + 1;
    return take(runs[nth], outcome);
  };
  try {
    jobs_ = std::max(jobs_, run_all(kind_, runs.size(), order, jobs, take_nth));
  } catch (const CannotRun& why) {  // no further run can be made, but the finished ones count
    if (tally_.runs() == 0) throw;
    tally_.add(runs[std::min(taken, runs.size() - 1)], without_verdict(why.what()));
    is_spoiled_ = true;
  }
}

// Meanwhile, spare workers continue with single tests.
void Sweeper::run_suites_first(const std::vector<PlannedRun>& suites, std::int64_t limit_us,
                               const Take& take) {
  WarmWorkers& workers = kind_.warm_workers();
  std::vector<PlannedRun> tests = schedule_.first_runs();
  tests.resize(std::min(tests.size(), options_.jobs.count > 1 ? kLongRound : 0));
  std::vector<RunOrder> orders;
  for (const PlannedRun& test : tests) orders.push_back(order_for(test));
  workers.expect(orders, options_.jobs);

  // A suite ends itself, and says which tests have passed. It is killed only if it is too late.
  constexpr std::int64_t kTimeToEndUs = 1'000'000;
  suites_end_at_us_ = wall_us() + limit_us;
  Jobs limited = options_.jobs;
  limited.longest_run_us = limit_us + kTimeToEndUs;
  bool continues = true;
  make_runs(suites, limited, [&](const PlannedRun& suite, const RunResult& outcome) {
    continues = take(suite, outcome);
    if (outcome.is_given_up()) schedule_.drop(suite.scenario);
    return continues;
  });
  suites_end_at_us_ = INT64_MAX;
  if (!continues || is_spoiled_) return;
  std::erase_if(tests, [&](const PlannedRun& test) { return !workers.has_begun(order_for(test)); });
  workers.expect({}, options_.jobs);
  make_runs(tests, options_.jobs, take);
}

reports::SweepResult Sweeper::run(const std::function<std::int64_t()>& reserve_us) {
  if (!std::exchange(has_begun_, true) && start_) take_first_runs();
  // The part of the plan's time that is used or reserved.
  const auto elapsed_us = [&] {
    return plan_.lasts_us.value_or(0) - options_.deadline.left_us().value_or(0) +
           (reserve_us ? reserve_us() : 0);
  };
  Pace checkpoints(1'000'000);
  std::uint64_t total = 0;

  const auto take = [&](const PlannedRun& planned, const RunResult& outcome) {
    const bool is_costly = plan_.has_costly_runs;
    const bool is_news = tally_.add(planned, outcome);
    const bool stops =
        !options_.keep_going && (fails(outcome) || (outcome.is_given_up() && !is_costly));
    if (stops) {
      kind_.warm_workers().forget_expected();
      schedule_.wind_down(planned.scenario);
    }
    schedule_.played(planned, outcome.took_us, outcome.cost());
    schedule_.learn(planned.scenario, outcome.coverage.tests);
    if (plan_.is_of_tests && outcome.violated())
      favour_failed_tests(*outcome.violated(), scenarios_, schedule_);
    note_if_cheapest(planned, outcome);
    if (options_.checkpoint && is_checkpoint_due(is_news, checkpoints))
      options_.checkpoint(so_far());
    const reports::SweptScenario& swept = tally_.swept(planned.scenario);
    if (swept.given_up.runs + swept.skipped == swept.runs &&
        swept.runs == kind_.traits().most_undecided_runs) {
      schedule_.drop(planned.scenario);
      return false;
    }
    if (options_.progress)
      options_.progress(tally_.runs(), total,
                        tally_.violations() + (earlier_ ? earlier_->violations : 0));
    // After a stop the rest of the round is planned again.
    return !stops && !options_.jobs.is_interrupted();
  };
  const auto take_in_time = [&](const PlannedRun& planned, const RunResult& outcome) {
    const bool continues = take(planned, outcome);
    const std::int64_t now_us = elapsed_us();
    return !schedule_.changes_order(now_us) && continues && !schedule_.is_out_of_time(now_us);
  };
  for (std::size_t i = 0; i < scenarios_.size(); ++i)
    if (const RunResult* const made = prepared_run(start_, scenarios_[i]);
        made != nullptr && schedule_.is_next({i, 0})) {
      take({i, 0}, *made);
      cheapest_.reset();  // its digest may not repeat
    }
  while (!options_.jobs.is_interrupted() && !is_spoiled_) {
    const std::vector<PlannedRun> round = schedule_.next_round(elapsed_us());
    if (round.empty()) break;
    total = schedule_.runs_left() == 0 ? 0 : tally_.runs() + schedule_.runs_left();
    const std::size_t first = round.front().scenario;
    if (is_unfitted(first)) {
      fit_late_scenario();
      if (!is_swarm(scenarios_[first])) {  // see LateScenario
        make_runs({{first, scenarios_[first].seed}}, options_.jobs, take);
        schedule_.drop(first);
      }
    } else if (const auto limit_us = schedule_.limit_of_suites(round, elapsed_us())) {
      run_suites_first(round, *limit_us, take);
    } else {
      expect(round);
      make_runs(round, options_.jobs, take_in_time);
    }
    if (cheapest_ && schedule_.first_runs().empty()) repeat_cheapest_run();
  }
  kind_.warm_workers().forget_expected();
  if (cheapest_) repeat_cheapest_run();
  if (start_ && start_->trial) take_failed_trial();
  return result(options_.jobs.is_interrupted());
}

reports::SweepResult Sweeper::result(bool is_interrupted) {
  const SweepPlan& plan = plan_;
  reports::SweepResult sum = tally_.sum();
  if (start_) {
    sum.observations.merge(reports::Observations(start_->prepared.warnings));
    sum.allowed_warnings = start_->prepared.allowed_warnings;
    // The tours are the same whatever the seeds, and what they show is in the other runs' digests.
    if (start_->tour) sum.digest -= sum.scenarios[*start_->tour].digest;
  }
  sum.interrupted = is_interrupted;
  const bool stops_undecided = !plan.has_costly_runs && !given_up_text(sum).empty();
  sum.stopped_early = (sum.violations > known_runs(sum) || stops_undecided) && !options_.keep_going;
  sum.first_seed = plan.first_seed;
  sum.last_seed =
      plan.lasts_us || is_interrupted || is_spoiled_ ? schedule_.reached() : plan.last_seed;
  sum.jobs = jobs_;
  sum.commit = options_.commit;
  sum.known_files = options_.known.files();
  sum.plan = plan_text(plan);
  sum.shards = {.count = plan.shard.count, .included = {plan.shard.number}};
  sum.seconds = static_cast<double>(options_.deadline.elapsed_us()) / 1e6;
  if (earlier_) add_part(sum, *earlier_);
  link_failures(sum);
  sum.limit_seconds = static_cast<double>(plan.lasts_us.value_or(0)) / 1e6;
  if (!is_interrupted) return sum;
  sum.resume = earlier_ ? earlier_->resume : reports::Resume{options_.build};
  for (const reports::Resume::Sample& sample : tally_.samples())
    if ((!earlier_ || earlier_->scenarios[sample.scenario].runs == 0) &&
        prepared_run(start_, scenarios_[sample.scenario]) == nullptr)
      sum.resume->samples.push_back(sample);
  return sum;
}

reports::SweepResult sweep(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                           const SweepOptions& options) {
  return Sweeper(kind, scenarios, options).run();
}

}  // namespace quorate::sim
