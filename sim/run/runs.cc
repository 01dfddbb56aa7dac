#include "sim/run/runs.h"

#include <algorithm>
#include <new>
#include <stdexcept>
#include <utility>

#include "sim/check/always_alive.h"
#include "sim/run/kept_memory.h"
#include "sim/run/packing.h"
#include "sim/run/runner.h"
#include "sim/run/wall_clock.h"

namespace quorate::sim {

void members(Packing& each, Violated& of) { each(of.check, of.clause, of.sentence, of.at); }
void members(Packing& each, After& of) { each(of.node, of.did, of.lsn, of.from_ms, of.wait_us); }
void members(Packing& each, Opening& of) { each(of.at, of.after); }
void members(Packing& each, Coverage& of) {
  each(of.probe_counts, of.reached, of.requests, of.not_looked_at);
}
void members(Packing& each, RunEvent& of) {
  each(of.type, of.at, of.party, of.peer, of.text, of.caption, of.is_damaged, of.is_routine,
       of.number, of.cause, of.step);
}
void members(Packing& each, RunResult& of) {
  each(of.violated, of.further_violations, of.not_judged, of.digest, of.happenings, of.ended_at,
       of.took_us, of.nodes, of.faults, of.fault_fates, of.committed, of.answers, of.coverage,
       of.events, of.history, of.openings);
}

namespace {

RunResult result_of(const JobResult& job) {
  RunResult result;
  std::string sentence;
  if (job.death) {
    sentence = words(*job.death) + (job.died_after_others ? kNotAlone : "");
    result.ended_at = Time(job.death->place.at_us);
  } else {
    result = unpacked<RunResult>(job.answer);
    sentence = complaint(job.output);
  }
  const About& alive = AlwaysAlive::kAbout;
  if (!sentence.empty() && !result.violated)
    result.violated = {alive.name, alive.clause, std::move(sentence), result.ended_at};
  return result;
}

[[noreturn]] void report_own_death(const Death& death, const RunOrder& run) {
  if (death.last_words.find("std::bad_alloc") != std::string::npos) throw std::bad_alloc();
  throw std::runtime_error(words(death) + ", in " + run.scenario.file + ", seed " +
                           std::to_string(run.seed) + "; replay that seed under a debugger");
}

}  // namespace

WorkerSettings worker_settings(const NodeKind& kind, const Jobs& jobs) {
  WorkerSettings settings;
  settings.jobs = static_cast<unsigned>(std::max(jobs.count, 1));
  settings.interrupted = jobs.interrupted;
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
    RunResult result = (runner ? *runner : runner.emplace(kind)).run(next.scenario, next.seed);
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
    RunResult result = result_of(job);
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
  WorkerSettings settings;
  settings.on_part = [&](std::string_view part) {
    const auto event = unpacked<RunEvent>(part);
    options.on_event ? options.on_event(event) : events.push_back(event);
  };
  const auto run = [&](std::uint64_t) {
    RunOptions sending = options;
    sending.on_event = [](const RunEvent& event) { send_part(packed(event)); };
    return packed(Runner(kind).run(scenario, seed, sending));
  };
  RunResult result;
  const auto take = [&result](JobResult&& job) {
    result = result_of(job);
    return false;
  };
  run_in_workers(1, run, take, settings);
  result.events = std::move(events);
  return result;
}

}  // namespace quorate::sim
