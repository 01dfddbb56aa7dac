// For orders of events that swarms draw once in tens of thousands of seeds, as `shrink` wrote them.
// The core must pass each, and no check may raise a false alarm.
#pragma once

#include <doctest/doctest.h>

#include "sim/store/tests/store_fixture.h"

namespace rare_runs_fixture {

inline void passes(const char* text) {
  using namespace quorate;
  using namespace quorate::sim;
  const Scenario scenario = read_scenario_text(text, "x.json");
  const RunResult outcome = StoreRunner().run(scenario, scenario.seed, sound_rules());
  CHECK((outcome.violated() ? outcome.violated()->sentence : "") == "");
}

}  // namespace rare_runs_fixture
