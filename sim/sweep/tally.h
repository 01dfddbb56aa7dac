// Adds the runs of a sweep up to its result, in memory that does not grow with their number.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/sweep/subject.h"

namespace quorate::sim {

class Tally {
 public:
  // Both must outlive it.
  Tally(const Subject& subject, const std::vector<Scenario>& scenarios);

  void add(const PlannedRun& run, const RunSummary& summary);
  // With what the runs since the last call have covered.
  void end_round(const Subject::Covered& covered);

  std::uint64_t runs() const { return result_.runs; }
  std::uint64_t violations() const { return result_.violations; }

  // Replays the first broken run of each scenario and of each failure for its story. Call it once.
  reports::SweepResult finish();

 private:
  using RunId = std::pair<std::size_t, std::uint64_t>;  // scenario and seed

  void add_broken(const PlannedRun& run, const RunSummary& summary);
  void count_fault_pairs();
  void name_idle_faults(std::size_t index);
  void tell_stories();

  const Subject& subject_;
  const std::vector<Scenario>& scenarios_;
  reports::SweepResult result_;
  std::uint64_t runs_before_round_ = 0;
  std::vector<std::int64_t> spent_us_;                    // by scenario
  std::vector<StruckFaults> struck_;                      // by scenario, in any of its runs
  std::map<std::uint32_t, std::uint64_t> runs_by_kinds_;  // of the faults that struck
  std::map<RunId, Violated> firsts_;  // runs that were the first of a failure in their scenario
};

}  // namespace quorate::sim
