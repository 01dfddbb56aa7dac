// Shorthands for tests that run the store in the harness.
#pragma once

#include <string>
#include <vector>

#include "sim/harness/explain/replay.h"
#include "sim/harness/run/trace.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/store/store_format.h"
#include "sim/store/store_runner.h"

namespace quorate::sim {

inline StoreKind store_with(std::string_view mistake) { return StoreKind(*find_mistake(mistake)); }

struct TracedReplay : reports::ReplayResult {
  std::vector<std::string> trace;
};

inline TracedReplay traced(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                           bool goes_on = false) {
  std::vector<std::string> lines;
  const auto add = [&lines](const std::string& line) { lines.push_back(line); };
  return {replay(kind, scenario, seed, {.goes_on = goes_on, .on_line = add}), std::move(lines)};
}

inline std::vector<std::string> trace_of(const RunResult& run, const Scenario& scenario) {
  std::vector<std::string> lines;
  for (const RunEvent& event : run.events)
    if (!event.text.empty()) lines.push_back(trace_line(event, scenario));
  return lines;
}

}  // namespace quorate::sim
