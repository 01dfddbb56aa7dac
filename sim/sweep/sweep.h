// Plays many scenarios with many seeds, and groups the runs that fail.
//
// Without a time limit the result depends on nothing but scenarios, plan and code: not on the
// number of jobs, and not on the machine. Only its times do.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/sweep/schedule.h"
#include "sim/sweep/subject.h"

namespace quorate::sim {

struct SweepOptions {
  SweepPlan plan;
  int jobs = 1;
  bool keep_going = false;                // otherwise it ends soon after the first violation
  std::function<std::int64_t()> wall_us;  // this machine's clock
  // Called after each run. `total` is 0 where it is not known.
  std::function<void(std::uint64_t runs, std::uint64_t total, std::uint64_t violations)> progress;
  const std::atomic<bool>* interrupted = nullptr;

  bool is_interrupted() const { return interrupted != nullptr && *interrupted; }
};

reports::SweepResult sweep(Subject& subject, const std::vector<Scenario>& scenarios,
                           const SweepOptions& options);

}  // namespace quorate::sim
