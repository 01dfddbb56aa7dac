#include "sim/harness/run/runs.h"

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <utility>

#include "sim/harness/run/own_death.h"
#include "sim/harness/run/packed_result.h"
#include "sim/harness/run/repeats.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/run/sanitize.h"
#include "sim/harness/run/warm_workers.h"
#include "sim/support/workers/kept_memory.h"
#include "sim/support/workers/supervisor.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

namespace {

// A planted bug is known not to crash, and its searches need not pay for a fork.
bool may_die(const NodeKind& kind) { return !kind.is_trusted() || kind.mistake().empty(); }

RunResult result_told(const JobResult& job) {
  if (job.killed_by != 0 && !job.death) tell_of_kill(job.killed_by);
  return result_of(job);
}

// Makes the second run, if the sample has it.
void check_sample(const NodeKind& kind, const RunOrder& run, RunResult& result) {
  if (result.has_ended_by_failure() || !run.options.checks_repeats) return;
  const RepeatSample::Check check =
      kind.repeat_sample().check_for(run.scenario, run.seed, !kind.shares_process());
  if (check == RepeatSample::Check::none) return;
  if (auto differs = check_repeats(kind, run.scenario, run.seed, result,
                                   {.is_thorough = check == RepeatSample::Check::thorough}))
    result.outcome = RunResult::Failed{std::move(*differs)};
}

// Requires that the options have an on_event.
RunResult run_in_new_worker(const NodeKind& kind, const RunOrder& order) {
  std::uint64_t last_number = 0, last_step = 0;
  const auto add = [&](const RunEvent& event) {
    last_number = event.number;
    last_step = event.step;
    order.options.on_event(event);
  };
  WorkerSettings settings = worker_settings(kind, {});
  settings.restores_image = false;
  settings.on_part = [&](std::string_view part) { add(unpacked<RunEvent>(part)); };
  const auto run = [&](std::uint64_t) {
    RunOptions sending = order.options;
    sending.on_event = [](const RunEvent& event) { send_part(packed(event)); };
    return packed(Runner(kind).run(order.scenario, order.seed, sending));
  };
  RunResult result = without_verdict(kCalledOff);
  const auto take = [&](JobResult&& job) {
    result =
        job.death && kind.is_trusted() ? result_of_own_death(*job.death, order) : result_told(job);
    if (order.options.records_events && job.death && job.death->place.node != 0)
      for (RunEvent& note :
           output_notes(job.death->place.node, result.ended_at, job.untaken_output)) {
        note.number = last_number + 1;
        note.step = last_step;
        add(sanitized(note, kind.traits().secrets));
      }
    return false;
  };
  run_in_workers(1, run, take, settings);
  return result;
}

RunResult run_in_warm_worker(const NodeKind& kind, const RunOrder& order) {
  RunResult result = without_verdict(kCalledOff);
  const auto take = [&result](std::size_t, RunResult& made) {
    result = std::move(made);
    return false;
  };
  kind.warm_workers().run(
      1, [&order](std::size_t) { return order; }, {}, take);
  return result;
}

}  // namespace

void tell_of_kill(int signal) {
  std::fprintf(stderr,
               "note: a worker process was killed from outside (%s); its run was made again\n",
               ::strsignal(signal));
}

WorkerSettings worker_settings(const NodeKind& kind, const Jobs& jobs) {
  WorkerSettings settings;
  settings.jobs = static_cast<unsigned>(std::max(jobs.count, 1));
  settings.interrupted = jobs.interrupted;
  settings.restores_image = !kind.is_trusted() && kind.shares_process();
  settings.records_stacks = kind.shares_process();
  if (kind.traits().code != KindTraits::Code::linked) {
    // These runs may be large, and sleep only for other processes, or if the machine swaps.
    settings.cpu_ms *= 10;
    settings.may_be_slow = true;
    settings.is_trusted = kind.is_trusted();
    settings.asleep_ms = INT64_MAX;
  }
  settings.cpu_ms = kind.traits().endless_after_cpu_ms.value_or(settings.cpu_ms);
  return settings;
}

int run_all(const NodeKind& kind, std::size_t count,
            const std::function<RunOrder(std::size_t)>& order, const Jobs& jobs,
            const std::function<bool(std::size_t, RunResult&)>& take) {
  if (count == 0) return 0;
  if (!kind.shares_process())
    return kind.warm_workers().run(count, order, jobs, [&](std::size_t nth, RunResult& result) {
      check_sample(kind, order(nth), result);
      return !Supervisor::calls_off() && take(nth, result);
    });
  keep_freed_memory();
  std::optional<Runner> runner;
  const auto run = [&](std::size_t nth) {
    const std::int64_t began_us = wall_us();
    const RunOrder next = order(nth);
    const std::int64_t cpu_before_us = next.options.measures_cpu ? cpu_us() : 0;
    RunResult result =
        (runner ? *runner : runner.emplace(kind)).run(next.scenario, next.seed, next.options);
    if (!kind.is_trusted()) runner.reset();  // its nodes may crash when they end
    result.took_us = wall_us() - began_us;
    if (next.options.measures_cpu) result.cpu_us = cpu_us() - cpu_before_us;
    return result;
  };
  if (jobs.count == 0 && !may_die(kind)) {
    for (std::size_t nth = 0; nth < count && !jobs.is_interrupted(); ++nth)
      if (RunResult result = run(nth); !take(nth, result)) break;
    return 1;
  }
  std::int64_t taken_at_us = wall_us();
  const auto take_result = [&](JobResult&& job) {
    RunResult result = job.death && kind.is_trusted()
                           ? result_of_own_death(*job.death, order(job.item))
                           : result_told(job);
    if (!kind.is_trusted()) check_sample(kind, order(job.item), result);
    const std::int64_t before_us = std::exchange(taken_at_us, wall_us());
    if (job.death)
      result.took_us = result.cpu_us = taken_at_us - before_us;  // it could not time itself
    return !Supervisor::calls_off() && take(job.item, result);
  };
  return static_cast<int>(run_in_workers(
      count, [&](std::uint64_t nth) { return packed(run(nth)); }, take_result,
      worker_settings(kind, jobs)));
}

RunResult run_one(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                  const RunOptions& options) {
  if (!may_die(kind)) return Runner(kind).run(scenario, seed, options);
  std::vector<RunEvent> events;
  RunOrder order{scenario, seed, options};
  if (!options.on_event)
    order.options.on_event = [&events](const RunEvent& event) { events.push_back(event); };
  RunResult result =
      kind.shares_process() ? run_in_new_worker(kind, order) : run_in_warm_worker(kind, order);
  if (!result.violated() && options.checks_repeats && !options.records_events && !kind.is_trusted())
    if (auto differs =
            check_repeats(kind, scenario, seed, result,
                          {.is_thorough = kind.shares_process(), .goes_on = options.goes_on}))
      result.add_violation(std::move(*differs));
  result.events = std::move(events);
  return result;
}

}  // namespace quorate::sim
