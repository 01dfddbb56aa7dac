#include "sim/sweep/sweep.h"

#include <algorithm>

#include "sim/sweep/tally.h"

namespace quorate::sim {

reports::SweepResult sweep(Subject& subject, const std::vector<Scenario>& scenarios,
                           const SweepOptions& options) {
  const SweepPlan& plan = options.plan;
  const std::int64_t began_us = options.wall_us();
  const auto elapsed_us = [&] { return options.wall_us() - began_us; };
  Schedule schedule(scenarios, plan, options.jobs);
  Tally tally(subject, scenarios);
  std::uint64_t total = 0;

  const TakeRun take = [&](const PlannedRun& run, const RunSummary& summary) {
    const bool stops = summary.violated && !options.keep_going;
    if (stops) schedule.wind_down(run.scenario);
    schedule.played(run, summary.took_us, summary.trail);
    tally.add(run, summary);
    if (options.progress) options.progress(tally.runs(), total, tally.violations());
    if (stops) return false;  // the rest of the round is planned anew
    return !options.is_interrupted() && !schedule.is_out_of_time(elapsed_us());
  };
  while (!options.is_interrupted()) {
    const std::vector<PlannedRun> round = schedule.next_round(elapsed_us());
    if (round.empty()) break;
    total = schedule.runs_left() == 0 ? 0 : tally.runs() + schedule.runs_left();
    tally.end_round(subject.play(scenarios, round, options.jobs, take));
  }

  const std::int64_t took_us = elapsed_us();
  reports::SweepResult result = tally.finish();
  result.interrupted = options.is_interrupted();
  result.stopped_early = result.violations > 0 && !options.keep_going;
  result.first_seed = plan.first_seed;
  // A strategy may look at more seeds than it plays, and so go beyond the range.
  const bool is_open = plan.lasts_us || result.interrupted;
  result.last_seed = std::max(schedule.reached(), is_open ? 0 : plan.last_seed);
  result.plan = plan_text(plan);
  result.strategy = plan.strategy;
  result.shards = {.count = plan.shard.count, .included = {plan.shard.number}};
  result.seconds = static_cast<double>(took_us) / 1e6;
  return result;
}

}  // namespace quorate::sim
