#include "sim/harness/fault/variations.h"

#include "sim/harness/world/choice.h"

namespace quorate::sim {

std::uint64_t variations_on(const Scenario& scenario, std::uint64_t seed) {
  const Choice choice(seed);
  std::uint64_t on = 0;
  for (std::size_t n = 0; n < scenario.variations.size(); ++n) {
    const Variation& variation = scenario.variations[n];
    std::uint64_t whom = 0;
    for (const char c : variation.name) whom = whom * 257 + static_cast<unsigned char>(c);
    if (!choice.percent(variation.chance_percent, Purpose::variation, whom, 0)) continue;
    if (variation.alone) return std::uint64_t{1} << n;
    on |= std::uint64_t{1} << n;
  }
  return on;
}

const Scenario& varied(const Scenario& scenario, std::uint64_t on, Scenario& storage) {
  if (scenario.variations.empty()) return scenario;  // NOLINT: it spares a copy
  // Copying the variations would cost as much as a short run. A new member fails to compile here.
  const auto& [file, about, elects, seed, cluster, network, disk, clock, workload, faults,
               random_faults, recover_within_ms, restart_all_after_ms, expect, time_scale_ms,
               node_time_scale_ms, sometimes_percent, reads_at_end, tests_recovery, salt, shares,
               offers, roles, variations] = scenario;
  storage = {file,
             about,
             elects,
             seed,
             cluster,
             network,
             disk,
             clock,
             workload,
             faults,
             random_faults,
             recover_within_ms,
             restart_all_after_ms,
             expect,
             time_scale_ms,
             node_time_scale_ms,
             sometimes_percent,
             reads_at_end,
             tests_recovery,
             salt,
             shares,
             offers,
             roles,
             {}};
  for (std::size_t n = 0; n < variations.size(); ++n)
    if ((on >> n & 1) != 0) variations[n].apply(storage);
  return storage;
}

std::vector<std::string> variation_names(const Scenario& scenario, std::uint64_t on) {
  std::vector<std::string> names;
  for (std::size_t n = 0; n < scenario.variations.size(); ++n)
    if ((on >> n & 1) != 0) names.push_back(scenario.variations[n].name);
  return names;
}

FaultKindSet random_fault_kinds(const Scenario& scenario) {
  FaultKindSet kinds = 0;
  for (const RandomFault& entry : scenario.random_faults.faults)
    if (entry.chance_percent > 0 && scenario.offers.has_fault(entry.fault))
      kinds |= bit_of(entry.fault);
  for (const Variation& variation : scenario.variations) {
    Scenario alone;
    alone.offers = scenario.offers;
    variation.apply(alone);
    if (variation.chance_percent > 0) kinds |= random_fault_kinds(alone);
  }
  return kinds;
}

}  // namespace quorate::sim
