// Chooses the runs of one kind of node that are made a second time.
//
// The choice depends on scenarios, seeds and their order, but not on the number of jobs.
// Nondeterminism usually shows in most runs, so a small sample finds it.
//
// Of linked replicas, the first run of each scenario is repeated, and one seed in 251. A sweep of
// users' tests repeats those seeds and, instead of any first run, the cheapest one (sweep.h).
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

struct RepeatSample {
  enum class Check : std::uint8_t { none, quick, thorough };  // see RepeatOptions

  static constexpr std::uint64_t kPeriod = 251;

  static bool has_seed(std::uint64_t seed) { return seed % kPeriod == kPeriod - 1; }

  // Returns how to check this run. The sample has the first run of each scenario, so that even the
  // shortest sweep has a check, and one seed in 251. The check is thorough for the very first run,
  // for every fourth of those seeds, and for a scenario's own seed, as in a kept failure. Once a
  // run has failed to repeat, a scenario's own seed is checked every time, for `shrink`. With
  // `starts_slowly` runs are costly, so the first run of one scenario stands for all.
  Check check_for(const Scenario& scenario, std::uint64_t seed, bool starts_slowly) {
    const bool is_first = seen.insert({scenario.file, scenario.seed}).second;
    if ((is_first && seen.size() == 1) || seed % (4 * kPeriod) == kPeriod - 1 ||
        (seed == scenario.seed && (is_first || has_failed)))
      return Check::thorough;
    const bool is_due = (is_first && !starts_slowly) || has_seed(seed);
    return is_due ? Check::quick : Check::none;
  }

  std::set<std::pair<std::string, std::uint64_t>> seen;  // scenarios, each with its own seed
  bool has_failed = false;
  bool can_start_program = false;  // see serve_second_runs()
};

}  // namespace quorate::sim
