// What will this seed play? All that a scenario leaves to chance, drawn before the run begins.
//
// A plan depends on (scenario, seed) alone. Each draw has its own purpose, so pinning one thing in
// the scenario leaves the others as they were.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/harness/fault/fault.h"
#include "sim/harness/spec/scenario.h"
#include "sim/harness/world/world.h"

namespace quorate::sim {

struct Plan {
  WorldSettings world;
  std::uint32_t clients = 1;
  std::uint32_t keys = 1;
  std::uint32_t first_key = 0;
  std::uint32_t writes = 0;  // of all clients together (reads, where there is nothing else)
  std::size_t value_bytes = 16;
  Duration think;
  std::uint32_t burst = 1;
  Duration period;
  std::uint32_t overdue_writes = 0;  // as in the scenario
  std::uint32_t pipeline = 1;
  // The random faults begin within this time.
  std::int64_t fault_window_ms = 0;
  std::vector<PlannedFault> faults;
  std::uint64_t variations = 0;  // those that are on, a bit each
  Scenario storage;              // for what draw_plan() returns
};

// Fills in `plan`, in its own storage. Requires a scenario that scenario_json would accept.
// Returns the scenario as this seed varies it, which lasts as long as both arguments.
const Scenario& draw_plan(const Scenario& given, std::uint64_t seed, Plan& plan);

}  // namespace quorate::sim
