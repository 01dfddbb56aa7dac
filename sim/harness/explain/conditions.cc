#include "sim/harness/explain/conditions.h"

#include <algorithm>
#include <tuple>

#include "sim/support/text/words.h"

namespace quorate::sim {

std::vector<std::string> conditions_of(const Plan& plan, bool may_use_udp) {
  // Nearly every swarm draws settings below these limits, so those would be on every screen.
  constexpr std::int64_t kSlowUs = 2'000, kDriftPpm = 1'000;
  constexpr std::size_t kLargeBytes = 500;
  const auto& [network, disk, clock] =
      std::tie(plan.world.network, plan.world.disk, plan.world.clock);
  std::vector<std::string> all;
  const auto add = [&all](bool applies, const std::string& phrase) {
    if (applies) all.push_back(phrase);
  };
  const auto up_to = [](std::int64_t us) {
    return " up to " + std::to_string((us + 999) / 1000) + " ms";
  };
  const auto cuts_power = [](const PlannedFault& fault) {
    return (fault.kind == FaultKind::crash && !fault.kills) || fault.kind == FaultKind::power_cut ||
           fault.kind == FaultKind::strand;
  };
  const std::int64_t drift = std::max(-clock.drift_ppm.min, clock.drift_ppm.max);
  add(disk.sync.us.max >= kSlowUs, "syncs of" + up_to(disk.sync.us.max));
  add(network.delay.us.max >= kSlowUs, "network delays of" + up_to(network.delay.us.max));
  add(drift >= kDriftPpm, "clocks up to " + std::to_string(drift / 10'000) + '.' +
                              std::to_string(drift / 1'000 % 10) + " % fast or slow");
  add(clock.call_us.max > ClockSpec().call_us.max,
      "system calls of up to " + std::to_string(clock.call_us.max) + " us");
  const bool is_of_udp = network.lost_percent > 0;  // only programs have that key
  add(is_of_udp && may_use_udp, "unreliable UDP");
  add(!is_of_udp && network.late_percent > 0, "reordered messages");
  add(!is_of_udp && network.twice_percent > 0, "duplicated messages");
  // Without a fault, even the usual splitting of messages is a likely cause.
  add(network.split_percent > (plan.faults.empty() ? 0 : NetworkSpec().split_percent),
      "messages that arrive in parts");
  add(disk.page_sectors > 0 && std::ranges::any_of(plan.faults, cuts_power),
      "pages that reach the disk in any order");
  add(plan.value_bytes >= kLargeBytes, "values of " + reports::counted(plan.value_bytes, "byte"));
  add(plan.pipeline > 1, "pipelined requests");
  return all;
}

std::string clock_scale_of(const Scenario& scenario) {
  const auto [shorter, longer] = std::minmax(scenario.node_time_scale_ms, scenario.time_scale_ms);
  if (shorter == 0 || longer < 2 * shorter) return {};
  const std::int64_t factor = (longer + shorter / 2) / shorter;
  return "clocks that run " + (factor == 2 ? "twice" : std::to_string(factor) + " times") + " as " +
         (longer == scenario.node_time_scale_ms ? "fast" : "slowly");
}

}  // namespace quorate::sim
