#include "sim/guest/failover_time.h"

#include <algorithm>
#include <string>
#include <vector>

#include "core/base/parse_number.h"
#include "sim/harness/run/runner.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/scenario/scenario_json.h"

namespace quorate::sim {

namespace {

// The second fault only keeps the run going.
constexpr std::string_view kFailover = R"({
  "about": "The first leader is killed once the others have heard of it.",
  "cluster": {"nodes": 3},
  "workload": {"writes": 0},
  "faults": [{"fault": "crash", "node": "actor", "kills": true,
              "after": {"did": "election", "wait_us": 5000}},
             {"fault": "cut", "node": "node-1", "at_ms": 30000}],
  "restart_all_after_ms": 60000,
  "sometimes_percent": 0
})";

Duration failover_in(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed) {
  constexpr std::uint64_t kMostSteps = 100'000;
  Runner runner(kind);
  const World& world = runner.world();
  NodeId first;
  Time died_at;
  for (bool goes_on = runner.begin(scenario, seed); goes_on && world.happenings() < kMostSteps;
       goes_on = runner.advance()) {
    const NodeId leader = world.who_leads();
    if (first.is_none()) first = leader;
    if (first.is_none()) continue;
    if (died_at == Time() && !world.is_up(first)) died_at = world.now();
    if (died_at != Time() && !leader.is_none() && leader != first) return world.now() - died_at;
  }
  return {};
}

}  // namespace

Duration measure_failover(const NodeKind& kind) {
  constexpr std::uint64_t kRuns = 7;
  const Scenario scenario = read_scenario(kind.format(), kFailover, "failover");
  std::vector<std::int64_t> times_us;
  run_in_workers(
      kRuns,
      [&](std::uint64_t seed) { return std::to_string(failover_in(kind, scenario, seed).us()); },
      [&](JobResult&& run) {
        times_us.push_back(run.death ? 0 : parse_number<std::int64_t>(run.answer).value());
        return times_us.back() > 0;
      },
      worker_settings(kind, {}));
  // The others may have had split votes.
  return times_us.empty() ? Duration() : microseconds(std::ranges::min(times_us));
}

std::int64_t election_timeout_ms(Duration failover, std::int64_t usual_ms) {
  const std::int64_t ms = failover.us() / 1100;  // even the luckiest timeout is above its minimum
  if (ms == 0 || (2 * ms >= usual_ms && 3 * ms <= 5 * usual_ms)) return usual_ms;
  std::int64_t unit = 1;
  while (ms >= 10 * unit) unit *= 10;
  return (ms + unit / 2) / unit * unit;
}

}  // namespace quorate::sim
