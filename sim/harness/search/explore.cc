#include "sim/harness/search/explore.h"

#include <numeric>
#include <span>

#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/found_scenario.h"
#include "sim/harness/search/openings.h"
#include "sim/harness/world/cannot_run.h"

namespace quorate::sim {

namespace {

class Explorer {
 public:
  Explorer(const NodeKind& kind, Scenario scenario, const ExploreOptions& options)
      : kind_(kind), options_(options), scenario_(std::move(scenario)) {}

  Explored explore() {
    const RunResult plain = look();
    require_verdict(plain, scenario_);
    explored_ = {.openings = plain.openings.size(), .runs = {1}, .is_whole = true, .broken = {}};
    if (plain.violated()) explored_.broken = {scenario_, *plain.violated()};
    for (int faults = 1; faults <= options_.faults && !is_over(); ++faults) {
      explored_.runs.push_back(0);
      try_faults(plain.openings, faults, true);
    }
    explored_.is_whole = !options_.jobs.is_interrupted();
    return std::move(explored_);
  }

 private:
  RunResult look() const {
    return run_one(kind_, scenario_, scenario_.seed, {.lists_openings = true});
  }
  // An exploration that has left a run out proves nothing.
  void require_verdict(const RunResult& result, const Scenario& scenario) const {
    if (!result.is_given_up()) return;
    const std::string limit = std::string("this run reaches ") + reports::kAtLimit;
    throw CannotRun((result.cannot_run().empty() ? limit : result.cannot_run() + ", in this run") +
                    ":\n" + write_scenario(kind_.format(), scenario));
  }
  bool is_over() const { return explored_.broken || options_.jobs.is_interrupted(); }

  // Adds `faults` more to the scenario in every way, the first of them at one of these openings.
  void try_faults(std::span<const Opening> openings, int faults, bool is_outermost) {
    constexpr std::size_t kBatch = 4096;  // runs for one set of workers
    std::vector<FaultEntry> last_faults;
    for (std::size_t nth = 0; nth < openings.size() && !is_over(); ++nth) {
      if (is_outermost && options_.progress)
        options_.progress(std::reduce(explored_.runs.begin(), explored_.runs.end()), faults, nth,
                          openings.size());
      for (FaultEntry& fault :
           faults_at(openings[nth], options_.kinds, scenario_, features_of(kind_.format()))) {
        if (faults == 1)
          last_faults.push_back(std::move(fault));
        else if (!is_over())
          try_after(fault, openings[nth].at, faults - 1);
      }
      if (last_faults.size() >= kBatch || nth + 1 == openings.size())
        run_with_each(std::exchange(last_faults, {}));
    }
  }

  void try_after(const FaultEntry& fault, Time at, int faults) {
    scenario_.faults.push_back(fault);
    RunResult run = look();
    if (!run.cannot_run().empty()) require_verdict(run, scenario_);
    std::vector<Opening> openings = std::move(run.openings);
    std::erase_if(openings, [at](const Opening& opening) { return opening.at < at; });
    try_faults(openings, faults, false);
    scenario_.faults.pop_back();
  }

  void run_with_each(const std::vector<FaultEntry>& faults) {
    Scenario tried = scenario_;
    tried.faults.emplace_back();
    const auto order = [&](std::size_t nth) {
      tried.faults.back() = faults[nth];
      return RunOrder{tried, tried.seed};
    };
    run_all(kind_, faults.size(), order, options_.jobs, [&](std::size_t nth, RunResult& result) {
      ++explored_.runs.back();
      require_verdict(result, order(nth).scenario);
      if (!result.violated()) return true;
      const Scenario& broken = order(nth).scenario;
      // A failure that also happens without the mistake does not count.
      const NodeKind* const sound = kind_.without_mistake();
      if (sound != nullptr && run_one(*sound, broken, broken.seed).violated()) return true;
      explored_.broken = {broken, *result.violated()};
      return false;
    });
  }

  const NodeKind& kind_;
  const ExploreOptions& options_;
  Scenario scenario_;  // with the faults that are being tried, but for the last
  Explored explored_;
};

}  // namespace

std::vector<FaultKind> fault_kinds_of(const NodeKind& kind) {
  std::vector<FaultKind> kinds;
  for (const FaultRow& row : kFaultRows)
    if (has_all(features_of(kind.format()), row.features) && !row.needs_cause &&
        kind.format().offers().has_fault(row.kind))
      kinds.push_back(row.kind);
  return kinds;
}

Explored explore(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                 const ExploreOptions& options) {
  Scenario whole = pinned(kind, scenario, seed);
  drop_expectations(whole);  // they describe the run without further faults
  Explored explored = Explorer(kind, std::move(whole), options).explore();
  if (explored.broken)
    explored.broken->scenario.about =
        about_found("Explored", kind, scenario, seed, explored.broken->violated);
  return explored;
}

}  // namespace quorate::sim
