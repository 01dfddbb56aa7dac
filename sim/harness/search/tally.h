// Accumulates the runs of a sweep into its result. Memory does not grow with the number of runs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/fault/variations.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"
#include "sim/harness/saved/known_failures.h"
#include "sim/harness/search/schedule.h"

namespace quorate::sim {

class Tally {
 public:
  // The arguments must outlive this object. With `history`, stories include the clients' history.
  // `tells_each_scenario` is as in SweepOptions, and `first_seed` as in SweepPlan.
  Tally(const NodeKind& kind, const std::vector<Scenario>& scenarios, const KnownFailures& known,
        bool history, bool tells_each_scenario = false, std::uint64_t first_seed = 0);

  // Adds a run. Returns true if it has a failure that is not marked as known and needs a new story,
  // being the first in its scenario or the first of its group.
  bool add(const PlannedRun& run, const RunResult& result);
  // Like add(), for what the repetition of a passed run has shown. The run has been added before.
  bool add_repeated(const PlannedRun& run, const RunResult& result);

  std::uint64_t runs() const { return result_.runs; }
  std::uint64_t violations() const { return result_.violations; }

  const reports::SweptScenario& swept(std::size_t nth) const { return result_.scenarios[nth]; }

  // Returns the result of a run that was kept for its story, or null if an earlier process made it.
  const RunResult* told_run(const PlannedRun& run) const;

  // The first run of each scenario.
  const std::vector<reports::Resume::Sample>& samples() const { return samples_; }

  // Returns the result of the runs so far. To get their stories, replays one run of each failure
  // that gets_story() selects, and the first failing run of each scenario, if that is cheap or
  // wanted. The stories are cached.
  reports::SweepResult sum();

 private:
  using RunId = std::pair<std::size_t, std::uint64_t>;  // scenario and seed

  // The faults that were injected, while clients were still at work, in any run of a scenario.
  struct Struck {
    bool any_drawn = false;    // one of its random_faults
    std::vector<bool> listed;  // by index into its `faults`
  };

  // The outcomes of a scenario's listed faults in the run with the lowest seed. A fault that had an
  // effect in any other run is also marked as effective.
  struct Ineffective {
    std::uint64_t seed = 0;
    Time workload_ended_at;
    std::vector<FaultFate> fates;
  };

  // A scenario's first run with a given failure, or its first without `is_at_extreme_speed`.
  struct First {
    RunResult result;
    std::optional<reports::ReplayResult> story = {};
    std::map<std::string, Violated> failures_by_place = {};  // filled for the first story
    std::map<std::string, reports::ReplayResult> stories_by_place = {};
  };

  void add_faults(const PlannedRun& run, const RunResult& result);
  void add_effects(const PlannedRun& run, const RunResult& result);
  void add_coverage(const Coverage& coverage);
  void add_gaps(const std::vector<std::string>& not_looked_at);
  void add_missing_verdict(const PlannedRun& run, const RunResult& result);
  bool add_broken(const PlannedRun& run, RunResult result);
  void count_fault_pairs(reports::SweepResult& sum) const;
  std::vector<std::string> idle_faults(std::size_t index) const;
  const reports::ReplayResult& story(const RunId& run, const std::string& place);
  void tell_stories(reports::SweepResult& sum);

  const NodeKind& kind_;
  const std::vector<Scenario>& scenarios_;
  const KnownFailures& known_;
  reports::SweepResult result_;
  bool history_, tells_each_scenario_;
  bool has_coverage_ = false;
  std::vector<std::uint64_t> probe_counts_;              // as in Coverage
  std::vector<std::int64_t> spent_us_;                   // by scenario
  std::vector<Struck> struck_;                           // by scenario
  std::vector<Ineffective> ineffective_;                 // by scenario
  std::map<FaultKindSet, std::uint64_t> runs_by_kinds_;  // by the kinds of the injected faults
  std::map<RunId, First> firsts_;
  std::vector<reports::Resume::Sample> samples_;
};

}  // namespace quorate::sim
