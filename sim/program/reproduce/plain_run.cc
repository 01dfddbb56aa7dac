#include "sim/program/reproduce/plain_run.h"

#include "sim/harness/check/always_alive.h"
#include "sim/harness/check/eventually_serves.h"
#include "sim/harness/run/packed_result.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/same_failure.h"
#include "sim/harness/search/shrink.h"
#include "sim/harness/world/cannot_run.h"
#include "sim/program/cluster/end_rules.h"
#include "sim/program/real/disk.h"
#include "sim/program/recorded/real_plan.h"

namespace quorate::sim::program {

namespace {

constexpr Duration kTimeToShrink = milliseconds(20'000);  // of a processor

struct Simulated {
  RunResult result;
  RecordedRun recorded;
};
void members(auto& each, Simulated& of) { each.all_of(of, of.result, of.recorded); }

Simulated simulate(const ProgramKind& kind, const Scenario& scenario) {
  const auto job = [&](std::uint64_t) {
    RunRecorder recorder;
    Runner runner(kind, kind.make_cluster(&recorder));
    RunResult result = runner.run(scenario, scenario.seed, {.records_events = true});
    return packed(Simulated{std::move(result), std::move(recorder.recorded)});
  };
  Simulated run{without_verdict("the simulated run has not ended"), {}};
  const auto take = [&run](JobResult&& done) {
    if (!done.death) run = unpacked<Simulated>(done.answer);
    return false;
  };
  run_in_workers(1, job, take, worker_settings(kind, {}));
  if (!run.result.cannot_run().empty()) throw CannotRun(run.result.cannot_run());
  return run;
}

bool is_power_loss(const FaultEntry& fault) {
  return fault.fault == FaultKind::crash && !fault.kills;
}

// Nothing if that fault is as plain as it can be.
std::optional<Scenario> with_plainer_fault(Scenario scenario, std::size_t nth) {
  FaultEntry& fault = scenario.faults[nth];
  if (is_power_loss(fault)) {
    fault.kills = true;
    fault.survives_percent = 0;
    fault.torn = false;
  } else if (fault.fault == FaultKind::stall || fault.fault == FaultKind::preemption) {
    scenario.faults.erase(scenario.faults.begin() + static_cast<std::ptrdiff_t>(nth));
  } else {
    return {};
  }
  return scenario;
}

RunResult run_plainly(const ProgramKind& kind, const Scenario& scenario) {
  return run_one(kind, scenario, scenario.seed,
                 {.records_events = true, .checks_repeats = false, .finds_cause_of_loss = false});
}

// Whether the clients have begun more writes before a fault than the scenario has.
bool has_late_fault(const Scenario& scenario, const RunResult& run) {
  std::set<std::uint32_t> writes;
  for (const RunEvent& event : run.events) {
    if (event.type == RunEvent::Type::request && event.is_write) writes.insert(event.request);
    if (event.type == RunEvent::Type::fault && std::ssize(writes) > scenario.workload.writes.max)
      return true;
  }
  return false;
}

// A fault that an event sets off may strike among the requests that end a run, and shrinking likes
// that. But a real run makes those only after its faults, which have times. So this looks for the
// same failure with a few more writes.
Scenario with_faults_in_time(const ProgramKind& kind, const Scenario& scenario) {
  constexpr std::int64_t kMostFurtherWrites = 4;
  constexpr std::uint64_t kSeeds = 8;
  const auto is_timed = [](const FaultEntry& fault) {
    return !fault.after && !fault.at_next_append && !fault.next_leader && fault.site.empty() &&
           !row_of(fault.fault).needs_cause;
  };
  if (std::ranges::all_of(scenario.faults, is_timed)) return scenario;
  const RunResult original = run_plainly(kind, scenario);
  if (!original.violated() || !has_late_fault(scenario, original)) return scenario;
  for (std::uint64_t seed = scenario.seed; seed < scenario.seed + kSeeds; ++seed)
    for (std::int64_t more = 1; more <= kMostFurtherWrites; more *= 2) {
      Scenario longer = scenario;
      longer.seed = seed;
      longer.workload.writes.min = longer.workload.writes.max += more;
      const RunResult run = run_plainly(kind, longer);
      if (run.violated() && !has_late_fault(longer, run) &&
          is_same_failure(kind, scenario, *run.violated(), *original.violated()))
        return longer;
    }
  return scenario;
}

Scenario with_plainest_faults(const ProgramKind& kind, Scenario scenario) {
  const std::optional<Violated> original = run_plainly(kind, scenario).violated();
  for (std::size_t nth = scenario.faults.size(); original && nth-- > 0;) {
    const std::optional<Scenario> plainer = with_plainer_fault(scenario, nth);
    const std::optional<Violated> failure =
        plainer ? run_plainly(kind, *plainer).violated() : std::nullopt;
    if (failure && is_same_failure(kind, scenario, *failure, *original)) scenario = *plainer;
  }
  return scenario;
}

Scenario shrunk_scenario(const ProgramKind& kind, const Scenario& scenario, std::uint64_t seed,
                         const ConfirmOptions& options) {
  const Scenario whole = pinned(kind, scenario, seed);
  if (scenario.random_faults.faults.empty()) return whole;
  if (std::ranges::any_of(whole.faults, is_power_loss) && !real::Disk::can_be_ext4())
    options.warn(
        "this run has a power loss, and a real one needs root; quorate looks for a run without "
        "one, for up to " +
        std::to_string(kTimeToShrink.us() / 1'000'000) + " s");
  options.doing("shrinking the simulated run");
  const Deadline deadline = options.deadline.left_us() ? options.deadline.share(2)
                                                       : Deadline().lasting(kTimeToShrink.us());
  const std::optional<Shrunk> shrunk =
      shrink(kind, scenario, seed, {.interrupted = options.interrupted, .deadline = deadline});
  return shrunk ? pinned(kind, shrunk->scenario, shrunk->scenario.seed) : whole;
}

}  // namespace

PlainRun plain_run(const ProgramKind& kind, const Scenario& given, std::uint64_t seed,
                   const ConfirmOptions& options) {
  const Scenario scenario = with_plainest_faults(
      kind, with_faults_in_time(kind, shrunk_scenario(kind, given, seed, options)));
  Simulated simulated = simulate(kind, scenario);
  return {scenario, system_of(kind.system(), scenario, simulated.recorded),
          std::move(simulated.result), std::move(simulated.recorded)};
}

bool is_outage(const Violated& violated) { return violated.check == EventuallyServes::kAbout.name; }

const RecordedRun::End* fatal_end_of(const PlainRun& run) {
  const Violated* const violated = run.result.violated();
  if (!violated ||
      (violated->check != AlwaysAlive::kAbout.name && violated->check != kEventuallyUp.name))
    return nullptr;
  for (const RecordedRun::Life& life : run.recorded.lives)
    if (life.exit && life.exit->at == violated->at) return &*life.exit;
  return nullptr;
}

LogLines alarms_of(const PlainRun& run) {
  const RecordedRun::End* const end = fatal_end_of(run);
  if (end == nullptr) return run.recorded.alarms;
  return end->words.empty() ? LogLines() : LogLines{end->words};
}

bool is_in_failure(const PlainRun& run, const RecordedRun::Try& one) {
  return run.result.violated() &&
         std::ranges::contains(run.result.violated()->requests, one.asked.number);
}

}  // namespace quorate::sim::program
