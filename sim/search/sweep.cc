#include "sim/search/sweep.h"

#include <algorithm>

#include "sim/search/tally.h"

namespace quorate::sim {

reports::SweepResult sweep(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                           const SweepOptions& options) {
  const SweepPlan& plan = options.plan;
  const std::int64_t began_us = options.wall_us();
  const auto elapsed_us = [&] { return options.wall_us() - began_us; };
  Schedule schedule(scenarios, plan, std::max(options.jobs.count, 1));
  Tally tally(kind, scenarios, options.history);
  std::uint64_t total = 0;
  int jobs = 1;

  std::vector<PlannedRun> round;
  const auto order = [&](std::size_t nth) {
    return RunOrder{scenarios[round[nth].scenario], round[nth].seed};
  };
  const auto take = [&](std::size_t nth, const RunResult& result) {
    const PlannedRun& run = round[nth];
    const bool stops = result.violated && !options.keep_going;
    if (stops) schedule.wind_down(run.scenario);
    schedule.played(run, result.took_us);
    tally.add(run, result);
    if (options.progress) options.progress(tally.runs(), total, tally.violations());
    if (stops) return false;  // the rest of the round is planned anew
    return !options.jobs.is_interrupted() && !schedule.is_out_of_time(elapsed_us());
  };
  while (!options.jobs.is_interrupted()) {
    round = schedule.next_round(elapsed_us());
    if (round.empty()) break;
    total = schedule.runs_left() == 0 ? 0 : tally.runs() + schedule.runs_left();
    jobs = std::max(jobs, run_all(kind, round.size(), order, options.jobs, take));
  }

  const std::int64_t took_us = elapsed_us();
  reports::SweepResult result = tally.finish();
  result.interrupted = options.jobs.is_interrupted();
  result.stopped_early = result.violations > 0 && !options.keep_going;
  result.first_seed = plan.first_seed;
  result.last_seed = plan.lasts_us || result.interrupted ? schedule.reached() : plan.last_seed;
  result.jobs = jobs;
  result.plan = plan_text(plan);
  result.shards = {.count = plan.shard.count, .included = {plan.shard.number}};
  result.seconds = static_cast<double>(took_us) / 1e6;
  return result;
}

}  // namespace quorate::sim
