#include "sim/program/bench.h"

#include <algorithm>

#include "sim/harness/run/prepared.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"
#include "sim/program/simulated_cluster.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/shared_memory.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim::program {

namespace {

// The fastest of several rounds is the least disturbed by other work on the machine.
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

// The cost of a whole run with that many writes. Nothing if a write fails.
WriteCost cost_of_run(const NodeKind& kind, std::int64_t writes) {
  Scenario scenario = read_scenario(kind.format(), kind.scenarios().front().text, "bench");
  scenario.workload.writes = {writes, writes};
  Runner runner(kind);
  RunResult result;
  const double us = least_us([&] { result = runner.run(scenario, 1); });
  if (result.violated() || result.answers.ok < static_cast<std::uint64_t>(writes)) return {};
  return {us, static_cast<double>(kernel_of(runner).calls)};
}

double ratio(auto part, auto whole) {
  return static_cast<double>(part) / static_cast<double>(whole);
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

reports::SystemBenchResult bench_system(const NodeKind& kind,
                                        const std::function<void(const std::string&)>& tell) {
  constexpr std::uint64_t kMostSeeds = 100;
  constexpr std::int64_t kLeastUs = 5'000'000, kMostUs = 60'000'000;
  std::vector<Scenario> swarms;
  for (const NamedScenario& named : kind.scenarios())
    if (named.is_default) swarms.push_back(read_scenario(kind.format(), named.text, named.name));
  reports::SystemBenchResult result;
  const RunResult first = run_one(kind, swarms.front(), 0, {.checks_repeats = false});
  result.set_up_seconds = ratio(first.warm_up_us + first.cpu_us, 1'000'000);
  tell("set-up, warm-up and a first run: " + reports::grouped(result.set_up_seconds, 1) + " s");
  kind.prepare({});
  for (Scenario& swarm : swarms) kind.fit(swarm);

  std::int64_t spent_us = 0, virtual_us = 0;
  ProgramCosts costs;
  const auto order = [&](std::size_t nth) {
    return RunOrder{swarms[nth % swarms.size()], nth / swarms.size(), {.checks_repeats = false}};
  };
  run_all(kind, kMostSeeds * swarms.size(), order, {}, [&](std::size_t nth, const RunResult& run) {
    if (!run.cannot_run().empty()) throw CannotRun(run.cannot_run());
    if (nth < swarms.size())
      tell(swarms[nth].file + ": " + reports::grouped(ratio(run.cpu_us, 1000), 1) + " ms");
    spent_us += run.cpu_us;
    virtual_us += run.ended_at.us();
    for (const auto& [name, cost] : run.coverage.costs)
      if (cost.starts + cost.calls > 0) costs[name].add(cost);
    return spent_us < (++result.runs % swarms.size() == 0 ? kLeastUs : kMostUs);
  });

  ProgramCost sum;
  for (const auto& [name, cost] : costs) {
    sum.add(cost);
    result.programs.push_back({reports::printable(name), ratio(cost.starts, result.runs),
                               ratio(cost.calls, result.runs),
                               100 * ratio(cost.own_code_us, spent_us)});
  }
  std::ranges::sort(result.programs, std::greater(), [](const auto& one) {
    return std::pair(one.own_code_percent, one.calls_per_run);
  });
  result.ms_per_run = ratio(spent_us, result.runs) / 1000;
  result.virtual_seconds_per_second = ratio(virtual_us, spent_us);
  result.calls_per_run = ratio(sum.calls, result.runs);
  result.clock_readings_per_run = ratio(sum.clock_readings, result.runs);
  result.own_code_percent = 100 * ratio(sum.own_code_us, spent_us);
  return result;
}

}  // namespace quorate::sim::program
