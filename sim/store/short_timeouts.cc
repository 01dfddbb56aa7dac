#include "sim/store/short_timeouts.h"

#include <algorithm>
#include <vector>

#include "sim/store/nodes/store_manners.h"
#include "sim/store/nodes/store_settings.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

// A message that is split, or that waits behind another, takes up to twice its delay.
constexpr std::int64_t kMargin = 2;
// A round is a round trip and a sync. The first write waits for a dial, the hellos, a comparison of
// the logs, and its own record.
constexpr std::int64_t kRoundsOfFirstWrite = 4;
// Connecting, a pre-vote, a vote, finding where the logs agree, and a first commit.
constexpr std::int64_t kRoundsOfRecovery = 8;
// Votes may be split, and each election waits for up to two election timeouts.
constexpr std::int64_t kElectionsOfRecovery = 5;

struct Timeout {
  const char* key;
  std::int64_t ms;
  std::int64_t needed_us;

  bool is_exceeded() const { return ms * 1000 < needed_us; }
  // Returns its own value if that leaves the margin, and otherwise a round one that does.
  std::int64_t ample_ms() const {
    const std::int64_t least_ms = kMargin * needed_us / 1000;
    if (ms >= least_ms) return ms;
    std::int64_t unit = 1;
    while (unit * 10 <= least_ms) unit *= 10;
    return (least_ms / unit + 1) * unit;
  }
};

// The far end of a long tail is too rare to stop a cluster.
std::int64_t longest_usual_us(const Delay& delay) {
  return delay.distribution == Distribution::uniform ? delay.us.max : delay.us.min;
}

std::vector<Timeout> timeouts_of(const Scenario& scenario, Delays counted) {
  std::int64_t late_message_us = 0, late_sync_us = 0;
  for (const FaultEntry& fault : scenario.faults) {
    if (counted == Delays::permanent) break;
    if (fault.fault == FaultKind::delay || fault.fault == FaultKind::hold)
      late_message_us = std::max(late_message_us, fault.by_us);
    if (fault.fault == FaultKind::slow_disk) late_sync_us = std::max(late_sync_us, fault.by_us);
  }
  const std::int64_t late_us = late_message_us + late_sync_us;
  const std::int64_t trip_us = 2 * longest_usual_us(scenario.network.delay);
  const std::int64_t round_us = trip_us + longest_usual_us(scenario.disk.sync);
  const StoreKeys& keys = store_keys(scenario);
  // A dial and the hellos take a round trip each.
  std::vector<Timeout> all{
      {"cluster.peer_silence_ms", keys.peer_silence_ms.min, 2 * (trip_us + late_message_us)}};
  std::int64_t write_us = kRoundsOfFirstWrite * round_us + 2 * late_us;
  std::int64_t recovery_us = kRoundsOfRecovery * round_us;
  if (scenario.elects) {
    const std::int64_t election_us = 2 * (round_us + late_us);  // a vote, and the first entry
    // Nodes allow for slow syncs by themselves (core/protocol/election.h).
    all.push_back({"cluster.election_timeout_ms", keys.election_timeout_ms.min,
                   2 * (trip_us + late_message_us)});
    recovery_us += kElectionsOfRecovery * 2 * kMargin * election_us;
    // The first write waits for an election, of which its client's retries cover a part.
    write_us = std::max(write_us, recovery_us / 2 - manners_of(/*elects=*/true).patience.us());
  }
  all.push_back({"cluster.write_timeout_ms", scenario.cluster.write_timeout_ms, write_us});
  if (late_us == 0) all.push_back({"recover_within_ms", scenario.recover_within_ms, recovery_us});
  return all;
}

}  // namespace

// Clients of an elected leader retry after a refusal, until their time is up.
bool has_overdue_request(const Scenario& scenario, const AnswerCounts& answers) {
  return answers.timeout + answers.lost + (scenario.elects ? answers.error : 0) > 0;
}

std::string advice_on_timeouts(const Scenario& scenario, Delays counted) {
  const std::vector<Timeout> timeouts = timeouts_of(scenario, counted);
  if (std::ranges::none_of(timeouts, &Timeout::is_exceeded)) return {};
  std::vector<std::string> changes;
  for (const Timeout& timeout : timeouts)
    if (timeout.ample_ms() > timeout.ms)
      changes.push_back(std::string(timeout.key) + " to " + std::to_string(timeout.ample_ms()));
  return "the timeouts are too short for the delays: raise " + join(changes, ", ");
}

}  // namespace quorate::sim
