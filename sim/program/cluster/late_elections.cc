#include "sim/program/cluster/late_elections.h"

#include <algorithm>

#include "reports/model/warning.h"

namespace quorate::sim::program {

namespace {

// For this many failovers after a fault, a start or an election, a further election is no surprise.
constexpr std::int64_t kUnsettledFailovers = 4;
// A sound cluster may have a few more, as when a node with a high term reconnects late, or a
// preferred leader takes over again.
constexpr std::int64_t kTooManyLateElections = 5;

}  // namespace

void LateElections::elected(NodeId node, const std::string& log) {
  const std::int64_t failover_ms = run_.system.failover_ms;
  const Time now = run_.world.now();
  if (now < run_.status.started_at(node) + milliseconds(kUnsettledFailovers * failover_ms)) return;
  // One election may print several matching lines.
  std::vector<Time>& times = times_[log];
  if (times.empty() || now >= times.back() + milliseconds(failover_ms)) times.push_back(now);
}

bool LateElections::must_continue(Time faults_over_at) {
  const Duration unsettled = milliseconds(kUnsettledFailovers * run_.system.failover_ms);
  for (const auto& [log, times] : times_) {
    const auto late = times.end() - std::ranges::lower_bound(times, faults_over_at + unsettled);
    if (late >= kTooManyLateElections) {
      warn(run_.observations, reports::WarningName::endless_elections,
           "elections go on long after the faults: a run had " +
               std::to_string(kTooManyLateElections) + " or more");
      return false;
    }
    if (late == 0 || times.back() + unsettled <= std::max(watches_until_, run_.world.now()))
      continue;
    watches_until_ = times.back() + unsettled;
    run_.world.set_alarm(watches_until_, World::kBackendAlarm);
  }
  return run_.world.now() < watches_until_;
}

}  // namespace quorate::sim::program
