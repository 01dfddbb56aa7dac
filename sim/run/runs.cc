#include "sim/run/runs.h"

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <new>
#include <stdexcept>
#include <utility>

#include "sim/run/cannot_run.h"
#include "sim/run/kept_memory.h"
#include "sim/run/packed_result.h"
#include "sim/run/repeats.h"
#include "sim/run/runner.h"
#include "sim/run/wall_clock.h"

namespace quorate::sim {

namespace {

[[noreturn]] void report_own_death(const Death& death, const RunOrder& run) {
  if (death.last_words.find("std::bad_alloc") != std::string::npos) throw std::bad_alloc();
  throw std::runtime_error(words(death) + ", in " + run.scenario.file + ", seed " +
                           std::to_string(run.seed) + "; replay that seed under a debugger");
}

// Nodes that have memory of their own can only crash themselves: the worker is the simulator.
RunResult result_with_verdict(const NodeKind& kind, const JobResult& job, const RunOrder& run) {
  RunResult result = result_of(job);
  if (job.death && !kind.shares_process() && result.violated)
    result.cannot_run =
        "the simulator has failed, perhaps by a node's wild write: " + result.violated->sentence;
  if (result.cannot_run.empty()) return result;
  throw CannotRun(result.cannot_run + " (" + run.scenario.file + ", seed " +
                  std::to_string(run.seed) + ")");
}

void tell_if_killed(const JobResult& job) {
  if (job.killed_by == 0 || job.death) return;
  std::fprintf(stderr,
               "note: a worker process was killed from outside (%s); its run was made again\n",
               ::strsignal(job.killed_by));
}

}  // namespace

WorkerSettings worker_settings(const NodeKind& kind, const Jobs& jobs) {
  WorkerSettings settings;
  settings.jobs = static_cast<unsigned>(std::max(jobs.count, 1));
  settings.interrupted = jobs.interrupted;
  settings.restores_image = !kind.is_trusted() && kind.shares_process();
  if (!kind.shares_process()) settings.asleep_ms = INT64_MAX;  // it waits for other processes
  if (!kind.is_trusted()) return settings;
  // Its scenarios may be large, and it never sleeps unless the machine swaps.
  settings.cpu_ms *= 10;
  settings.is_trusted = true;
  settings.asleep_ms = INT64_MAX;
  return settings;
}

int run_all(const NodeKind& kind, std::size_t count,
            const std::function<RunOrder(std::size_t)>& order, const Jobs& jobs,
            const std::function<bool(std::size_t, RunResult&)>& take) {
  if (count == 0) return 0;
  keep_freed_memory();
  std::optional<Runner> runner;
  const auto run = [&](std::size_t nth) {
    const std::int64_t began_us = wall_us();
    const RunOrder next = order(nth);
    RunResult result =
        (runner ? *runner : runner.emplace(kind)).run(next.scenario, next.seed, next.options);
    if (!kind.is_trusted()) runner.reset();  // its nodes may crash when they end
    result.took_us = wall_us() - began_us;
    return result;
  };
  if (jobs.count == 0 && kind.is_trusted()) {
    for (std::size_t nth = 0; nth < count && !jobs.is_interrupted(); ++nth)
      if (RunResult result = run(nth); !take(nth, result)) break;
    return 1;
  }
  std::int64_t taken_at_us = wall_us();
  const auto take_result = [&](JobResult&& job) {
    if (job.death && kind.is_trusted()) report_own_death(*job.death, order(job.item));
    tell_if_killed(job);
    RunResult result =
        kind.is_trusted() ? result_of(job) : result_with_verdict(kind, job, order(job.item));
    if (!kind.is_trusted() && !result.violated && order(job.item).options.checks_repeats) {
      const RunOrder made = order(job.item);
      const RepeatSample::Check check =
          kind.repeat_sample().check_for(made.scenario, made.seed, !kind.shares_process());
      if (check != RepeatSample::Check::none)
        result.violated = check_repeats(kind, made.scenario, made.seed, result,
                                        {.is_thorough = check == RepeatSample::Check::thorough});
    }
    const std::int64_t before_us = std::exchange(taken_at_us, wall_us());
    if (job.death) result.took_us = taken_at_us - before_us;  // it could not time itself
    return take(job.item, result);
  };
  return static_cast<int>(run_in_workers(
      count, [&](std::uint64_t nth) { return packed(run(nth)); }, take_result,
      worker_settings(kind, jobs)));
}

RunResult run_one(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                  const RunOptions& options) {
  if (kind.is_trusted()) return Runner(kind).run(scenario, seed, options);
  std::vector<RunEvent> events;
  std::uint64_t last_number = 0, last_step = 0;
  const auto add = [&](const RunEvent& event) {
    last_number = event.number;
    last_step = event.step;
    options.on_event ? options.on_event(event) : events.push_back(event);
  };
  WorkerSettings settings = worker_settings(kind, {});
  settings.restores_image = false;
  settings.on_part = [&](std::string_view part) { add(unpacked<RunEvent>(part)); };
  const auto run = [&](std::uint64_t) {
    RunOptions sending = options;
    sending.on_event = [](const RunEvent& event) { send_part(packed(event)); };
    return packed(Runner(kind).run(scenario, seed, sending));
  };
  RunResult result;
  const auto take = [&](JobResult&& job) {
    tell_if_killed(job);
    result = result_with_verdict(kind, job, {scenario, seed});
    if (options.records_events && job.death && job.death->place.node != 0)
      for (RunEvent& note :
           output_notes(job.death->place.node, result.ended_at, job.untaken_output)) {
        note.number = last_number + 1;
        note.step = last_step;
        add(note);
      }
    return false;
  };
  run_in_workers(1, run, take, settings);
  if (!result.violated && options.checks_repeats && !options.records_events)
    result.violated = check_repeats(kind, scenario, seed, result, {.goes_on = options.goes_on});
  result.events = std::move(events);
  return result;
}

}  // namespace quorate::sim
