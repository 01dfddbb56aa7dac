// Plays many scenarios with many seeds, and groups the runs that fail.
//
// Without a time limit the result depends on nothing but scenarios, plan and code: not on the
// number of jobs, and not on the machine. Only its times do.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/run/runs.h"
#include "sim/run/wall_clock.h"
#include "sim/search/schedule.h"

namespace quorate::sim {

struct SweepOptions {
  SweepPlan plan;
  Jobs jobs;
  bool keep_going = false;  // otherwise it ends soon after the first violation
  bool history = false;     // the stories of failures have their clients' history
  std::function<std::int64_t()> wall_us = sim::wall_us;
  // Called after each run. `total` is 0 where it is not known.
  std::function<void(std::uint64_t runs, std::uint64_t total, std::uint64_t violations)> progress;
};

reports::SweepResult sweep(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                           const SweepOptions& options);

}  // namespace quorate::sim
