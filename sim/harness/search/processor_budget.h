// A time limit for a search. It counts processor time, so machine load does not affect the search.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "sim/harness/run/run_result.h"
#include "sim/support/workers/wall_clock.h"

namespace quorate::sim {

class ProcessorBudget {
 public:
  // Without `us_per_job` the budget is unlimited.
  ProcessorBudget(std::optional<std::int64_t> us_per_job, int jobs)
      : us_(us_per_job.value_or(0) * std::max(jobs, 1)), is_limited_(us_per_job.has_value()) {}

  bool is_limited() const { return is_limited_; }  // if so, runs need RunOptions::measures_cpu
  void add(const RunResult& run) { of_runs_us_ += run.cpu_us; }
  // Returns whether the budget is used. It takes the greater of two measures: the runs' own
  // times, and the system's time for this process and the workers that have ended.
  bool is_spent() const {
    return is_limited_ && std::max(of_runs_us_, cpu_us() - before_us_) >= us_;
  }

 private:
  std::int64_t us_;
  bool is_limited_;
  std::int64_t before_us_ = cpu_us();
  std::int64_t of_runs_us_ = 0;
};

}  // namespace quorate::sim
