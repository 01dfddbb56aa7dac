// Adds the runs of a sweep up to its result, in memory that does not grow with their number.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/fault/variations.h"
#include "sim/run/node_kind.h"
#include "sim/run/run_result.h"
#include "sim/search/schedule.h"

namespace quorate::sim {

// Makes the run again, for its story. If it passes this time, the story has the violation that was
// `seen`, with kNotAlone. If it has no verdict this time, the story has nothing but that violation.
reports::ReplayResult story_of(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                               const Violated& seen, bool history);

class Tally {
 public:
  // Both must outlive it. `history`: stories have their clients' history.
  Tally(const NodeKind& kind, const std::vector<Scenario>& scenarios, bool history);

  // True if the run brings a new story: it is the first to fail in its scenario or in its way.
  bool add(const PlannedRun& run, const RunResult& result);

  std::uint64_t runs() const { return result_.runs; }
  std::uint64_t violations() const { return result_.violations; }

  const reports::SweptScenario& swept(std::size_t nth) const { return result_.scenarios[nth]; }

  // The first run of each scenario.
  const std::vector<reports::Resume::Sample>& samples() const { return samples_; }

  // Of the runs so far. Replays the first broken run of each scenario and of each failure for its
  // story, unless an earlier call has.
  reports::SweepResult sum();

 private:
  using RunId = std::pair<std::size_t, std::uint64_t>;  // scenario and seed

  // The faults that have struck, while clients were still at work, in any run of a scenario.
  struct Struck {
    bool any_drawn = false;    // one of its random_faults
    std::vector<bool> listed;  // by index into its `faults`
  };

  void add_faults(const PlannedRun& run, const RunResult& result);
  void add_coverage(const Coverage& coverage);
  bool add_broken(const PlannedRun& run, const RunResult& result);
  void count_fault_pairs(reports::SweepResult& sum) const;
  std::vector<std::string> idle_faults(std::size_t index) const;
  reports::ReplayResult story_of_first(const RunId& run) const;
  void tell_stories(reports::SweepResult& sum);

  const NodeKind& kind_;
  const std::vector<Scenario>& scenarios_;
  reports::SweepResult result_;
  bool history_;
  bool has_coverage_ = false;
  std::vector<std::uint64_t> probe_counts_;              // as in Coverage
  std::vector<std::int64_t> spent_us_;                   // by scenario
  std::vector<Struck> struck_;                           // by scenario
  std::map<FaultKindSet, std::uint64_t> runs_by_kinds_;  // of the faults that struck
  std::map<RunId, RunResult> firsts_;  // runs that were the first of a failure in their scenario
  std::map<RunId, reports::ReplayResult> stories_;
  std::vector<reports::Resume::Sample> samples_;
};

}  // namespace quorate::sim
