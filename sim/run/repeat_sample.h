// Chooses the runs of one kind of node that are made a second time.
//
// The choice depends on scenarios, seeds and their order, but not on the number of jobs. A source
// of chance is rarely rare, so a small sample finds it.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "sim/spec/scenario.h"

namespace quorate::sim {

struct RepeatSample {
  enum class Check : std::uint8_t { none, quick, thorough };  // see RepeatOptions

  // The first run of each scenario, so that the shortest sweep has one, and one seed in 251. Once a
  // run has failed to repeat, also each with its scenario's own seed: `shrink` makes those.
  Check check_for(const Scenario& scenario, std::uint64_t seed) {
    constexpr std::uint64_t kQuick = 251;
    constexpr std::uint64_t kThorough = 4 * kQuick;
    if (seen.insert({scenario.file, scenario.seed}).second || seed % kThorough == kThorough - 1 ||
        (has_failed && seed == scenario.seed))
      return Check::thorough;
    return seed % kQuick == kQuick - 1 ? Check::quick : Check::none;
  }

  std::set<std::pair<std::string, std::uint64_t>> seen;  // scenarios, each with its own seed
  bool has_failed = false;
  bool can_start_program = false;  // see serve_second_runs()
};

}  // namespace quorate::sim
