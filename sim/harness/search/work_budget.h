// Limits a search to a fixed amount of work or a minimum number of runs, whichever allows more. So
// a search makes thousands of cheap runs, but only the minimum number of long ones.
//
// Work is what the simulator has counted, never time, so the search is the same on every machine.
#pragma once

#include <cstdint>

#include "sim/harness/run/run_result.h"

namespace quorate::sim {

// What a run costs before its first event, in events.
inline constexpr std::uint64_t kWorkOfStart = 100;

class WorkBudget {
 public:
  // If `work` is UINT64_MAX, the budget is unlimited.
  WorkBudget(std::uint64_t work, std::uint64_t least_runs) : work_(work), least_runs_(least_runs) {}

  void add(const RunResult& run) {
    ++runs_;
    if (!run.cannot_run().empty()) ++uncounted_runs_;
    done_ += kWorkOfStart + run.cost();
  }
  bool is_spent() const {
    return (done_ >= work_ && runs_ >= least_runs_) ||
           (uncounted_runs_ >= least_runs_ && work_ < UINT64_MAX);
  }

 private:
  std::uint64_t work_;
  std::uint64_t least_runs_;
  std::uint64_t done_ = 0;
  std::uint64_t runs_ = 0;
  // Runs that died or met a limit, such as `max_calls`. They may have been the longest of all.
  std::uint64_t uncounted_runs_ = 0;
};

}  // namespace quorate::sim
