// Many runs of replicas under test, each in a process that may die of it.
#pragma once

#include <quorate/test.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/guest/coverage.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

struct ReplicaSweepOptions {
  std::uint64_t first_seed = 0;
  std::uint64_t last_seed = 999;
  std::optional<std::int64_t> lasts_us;  // sweep for this time instead
  unsigned jobs = 1;
  bool keep_going = false;
  std::string program;  // as it was called, for the commands that are printed
  std::function<std::int64_t()> wall_us;
  std::function<void(std::uint64_t runs, std::uint64_t violations)> progress;
  const std::atomic<bool>* interrupted = nullptr;
};

// All seeds of the first scenario (with a time limit: 1,000), then the first seed of each other
// one, the second one of each, and so on. What it finds does not depend on the number of jobs.
reports::SweepResult sweep_replicas(const Testing& testing, const std::vector<Scenario>& scenarios,
                                    const ReplicaSweepOptions& options);

// What these runs have not looked at, a sentence each.
std::vector<std::string> not_looked_at(const Coverage& coverage);

}  // namespace quorate::sim
