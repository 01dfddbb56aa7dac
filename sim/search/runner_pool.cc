#include "sim/search/runner_pool.h"

#include <atomic>
#include <optional>
#include <utility>

#include "sim/search/in_threads.h"
#include "sim/search/kept_memory.h"
#include "sim/search/run.h"
#include "sim/search/run_guard.h"
#include "sim/search/strategy/scout.h"

namespace quorate::sim {

namespace {

constexpr std::uint64_t kEventsPerStep = 64;

struct FinishedRun {
  RunSummary summary;
  Probes probes;
};

// Where a finished run waits for those before it.
struct RunSlot {
  std::unique_ptr<FinishedRun> run;
  std::atomic<bool> is_filled{false};
};

}  // namespace

RunnerPool::RunnerPool(const Rules& rules, std::function<std::int64_t()> wall_us)
    : rules_(rules), wall_us_(std::move(wall_us)) {
  keep_freed_memory();
}

RunnerPool::~RunnerPool() = default;

int RunnerPool::play(const std::vector<Scenario>& scenarios, const std::vector<PlannedRun>& runs,
                     int jobs, const TakeRun& take, Probes& probes) {
  runners_.resize(static_cast<std::size_t>(jobs));
  std::vector<RunSlot> slots(runs.size());
  std::atomic<std::size_t> next{0};
  std::size_t taken = 0;
  const auto hand_over = [&] {
    while (taken < runs.size() && slots[taken].is_filled) {
      const std::unique_ptr<FinishedRun> run = std::move(slots[taken].run);
      probes.add(run->probes);
      if (!take(runs[taken++], run->summary)) next = taken = runs.size();
    }
  };
  const int threads = in_threads(jobs, [&](int job) {
    std::unique_ptr<Runner>& runner = runners_[static_cast<std::size_t>(job)];
    RunGuard guard;
    for (std::size_t i = next++; i < runs.size(); i = next++) {
      if (!runner) runner = std::make_unique<Runner>();
      const Scenario& scenario = scenarios[runs[i].scenario];
      const std::int64_t began_us = wall_us_();
      std::optional<Scout> scout;
      if (runs[i].needs_trail) scout.emplace(*runner);
      guard.begin(scenario.file, runs[i].seed);
      if (runner->begin(scenario, runs[i].seed, rules_, scout ? &*scout : nullptr))
        while (runner->advance(kEventsPerStep)) guard.step();
      guard.relax();
      runner->end();
      RunOutcome outcome = runner->outcome();
      slots[i].run.reset(new FinishedRun{{.digest = outcome.digest,
                                          .events = outcome.happenings,
                                          .took_us = wall_us_() - began_us,
                                          .is_judged = outcome.not_judged.empty(),
                                          .violated = std::move(outcome.violated),
                                          .faults = struck_faults(*runner, scenario),
                                          .trail = scout ? scout->finish() : Trail()},
                                         runner->probes()});
      slots[i].is_filled = true;
      if (job == 0) hand_over();
    }
  });
  hand_over();
  return threads;
}

}  // namespace quorate::sim
