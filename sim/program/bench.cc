#include "sim/program/bench.h"

#include <algorithm>

#include "sim/program/cpu/processor.h"
#include "sim/program/simulated_cluster.h"
#include "sim/run/cannot_run.h"
#include "sim/run/runner.h"
#include "sim/run/runs.h"
#include "sim/scenario/scenario_json.h"
#include "sim/workers/packing.h"
#include "sim/workers/shared_memory.h"
#include "sim/workers/wall_clock.h"

namespace quorate::sim::program {

namespace {

double least_us(const auto& work) {
  constexpr int kRounds = 11;
  std::int64_t least = INT64_MAX;
  for (int round = 0; round < kRounds; ++round) {
    const std::int64_t began_us = wall_us();
    work();
    least = std::min(least, wall_us() - began_us);
  }
  return static_cast<double>(least);
}

// The thread has no code: it continues at the entry of calls.
double us_per_switch() {
  constexpr int kSwitches = 20'000;
  Registers registers;
  registers.rip = registers.rcx = call_entry();
  const auto switch_often = [&] {
    ClockReadings clock;
    for (int i = 0; i < kSwitches; ++i) run_thread(registers, clock, kTicksPerSecond);
  };
  return least_us(switch_often) / kSwitches;
}

const Kernel& kernel_of(const Runner& runner) {
  return static_cast<const SimulatedCluster&>(runner.cluster()).last_kernel();
}

// Of a whole run. Nothing if a write fails.
WriteCost cost_of_run(const NodeKind& kind, std::int64_t writes) {
  Scenario scenario = read_scenario(kind.format(), kind.scenarios().front().text, "bench");
  scenario.workload.writes = {writes, writes};
  Runner runner(kind);
  RunResult result;
  const double us = least_us([&] { result = runner.run(scenario, 1); });
  if (result.violated || result.answers.ok < static_cast<std::uint64_t>(writes)) return {};
  return {us, static_cast<double>(kernel_of(runner).calls)};
}

struct RunCost {
  std::int64_t cpu_us = 0, own_code_us = 0, virtual_us = 0;
  std::uint64_t calls = 0, clock_readings = 0;
  std::string cannot_run = {};
};

void members(Packing& each, RunCost& of) {
  each(of.cpu_us, of.own_code_us, of.virtual_us, of.calls, of.clock_readings, of.cannot_run);
}

RunCost cost_of_seed(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed) {
  const std::int64_t before_us = cpu_us(), own_before_us = RealMemory::us_in_programs();
  RunCost cost;
  {
    Runner runner(kind);  // the time of its helper processes is known when they have ended
    const RunResult result = runner.run(scenario, seed);
    if (!result.cannot_run.empty()) return {.cannot_run = result.cannot_run};
    cost = {0, 0, result.ended_at.us(), kernel_of(runner).calls, kernel_of(runner).clock_readings};
  }
  cost.cpu_us = cpu_us() - before_us;
  cost.own_code_us = RealMemory::us_in_programs() - own_before_us;
  return cost;
}

}  // namespace

WriteCost cost_of_write(const System& system, std::int64_t writes) {
  constexpr std::int64_t kFew = 10;
  ProgramKind kind("quorate");
  kind.load(system, {});
  const SharedMemory<WriteCost> cost;
  const auto measure = [&](std::uint64_t) {
    // The start of the programs is no part of a write: take the difference.
    const WriteCost few = cost_of_run(kind, kFew), many = cost_of_run(kind, kFew + writes);
    const double calls = (many.calls - few.calls) / static_cast<double>(writes);
    *cost = {(many.us - few.us) / static_cast<double>(writes), calls, calls * us_per_switch()};
    return std::string();
  };
  run_in_workers(
      1, measure, [](JobResult&&) { return false; }, worker_settings(kind, {}));
  if (cost->calls <= 0) throw CannotRun("the programs of the bench do not confirm their writes");
  return *cost;
}

reports::SystemBenchResult bench_system(const NodeKind& kind) {
  constexpr std::uint64_t kMostSeeds = 100;
  constexpr std::int64_t kLastsUs = 5'000'000;
  std::vector<Scenario> swarms;
  for (const NamedScenario& named : kind.scenarios())
    if (named.is_default)
      kind.fit(swarms.emplace_back(read_scenario(kind.format(), named.text, named.name)));
  const auto measure = [&](std::uint64_t nth) {  // the first run makes the set-up
    return packed(cost_of_seed(kind, swarms[nth % swarms.size()], nth / swarms.size()));
  };
  reports::SystemBenchResult result;
  RunCost sum;
  const auto take = [&](JobResult&& job) {
    if (job.death) throw CannotRun("the simulator has failed: " + words(*job.death));
    const auto cost = unpacked<RunCost>(job.answer);
    if (!cost.cannot_run.empty()) throw CannotRun(cost.cannot_run);
    if (job.item == 0) {
      result.set_up_seconds = static_cast<double>(cost.cpu_us) / 1e6;
      return true;
    }
    sum = {sum.cpu_us + cost.cpu_us, sum.own_code_us + cost.own_code_us,
           sum.virtual_us + cost.virtual_us, sum.calls + cost.calls,
           sum.clock_readings + cost.clock_readings};
    return ++result.runs % swarms.size() != 0 || sum.cpu_us < kLastsUs;
  };
  run_in_workers(1 + kMostSeeds * swarms.size(), measure, take, worker_settings(kind, {}));
  const auto ratio = [](auto part, auto whole) {
    return static_cast<double>(part) / static_cast<double>(whole);
  };
  result.ms_per_run = ratio(sum.cpu_us, result.runs) / 1000;
  result.virtual_seconds_per_second = ratio(sum.virtual_us, sum.cpu_us);
  result.calls_per_run = ratio(sum.calls, result.runs);
  result.clock_readings_per_run = ratio(sum.clock_readings, result.runs);
  result.own_code_percent = 100 * ratio(sum.own_code_us, sum.cpu_us);
  return result;
}

}  // namespace quorate::sim::program
