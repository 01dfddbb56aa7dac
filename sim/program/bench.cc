#include "sim/program/bench.h"

#include <algorithm>

#include "sim/program/cpu/processor.h"
#include "sim/program/program_cluster.h"
#include "sim/run/cannot_run.h"
#include "sim/run/runner.h"
#include "sim/run/runs.h"
#include "sim/run/shared_memory.h"
#include "sim/run/wall_clock.h"
#include "sim/scenario/scenario_json.h"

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

// Of a whole run. Nothing if a write fails.
WriteCost cost_of_run(const NodeKind& kind, std::int64_t writes) {
  Scenario scenario = read_scenario(kind.format(), kind.scenarios().front().text, "bench");
  scenario.workload.writes = {writes, writes};
  Runner runner(kind);
  RunResult result;
  const double us = least_us([&] { result = runner.run(scenario, 1); });
  if (result.violated || result.answers.ok < static_cast<std::uint64_t>(writes)) return {};
  return {us, static_cast<double>(static_cast<const ProgramCluster&>(runner.cluster()).calls())};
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

}  // namespace quorate::sim::program
