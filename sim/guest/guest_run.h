// One run of replicas under test, from an empty world to its verdict, in this process.
#pragma once

#include <quorate/test.h>

#include <cstdint>

#include "sim/guest/guest_result.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

enum class Story : std::uint8_t {
  none,
  kept,     // in the result
  printed,  // to standard output, line by line: for a run that may end its process
  scouted,  // in the result, as the trail that a strategy learns from
};

GuestResult run_replicas(const Testing& testing, const Scenario& scenario, std::uint64_t seed,
                         Story story = Story::none);

}  // namespace quorate::sim
