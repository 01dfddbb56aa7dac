#include "sim/search/strategy/traits.h"

#include <algorithm>
#include <bit>

namespace quorate::sim {

void traits_of(const Scenario& swarm, const Plan& plan, std::vector<std::uint8_t>& levels) {
  const auto magnitude = [](auto value) {
    const auto width = static_cast<std::size_t>(std::bit_width(static_cast<std::uint64_t>(value)));
    return static_cast<std::uint8_t>(std::min(width, kTraitLevels - 1));
  };
  levels.assign(kFaultKinds, 0);
  for (const PlannedFault& fault : plan.faults) ++levels[static_cast<std::size_t>(fault.kind)];
  for (std::uint8_t& count : levels) count = magnitude(count);
  for (std::size_t n = 0; n < swarm.variations.size(); ++n)
    levels.push_back(magnitude(plan.variations >> n & 1));

  const NodeConfig& node = plan.world.node;
  levels.insert(levels.end(),
                {static_cast<std::uint8_t>(node.members), magnitude(plan.faults.size()),
                 magnitude(plan.fault_window_ms), magnitude(plan.clients), magnitude(plan.writes),
                 magnitude(plan.value_bytes), magnitude(plan.think.us()),
                 magnitude(node.ship_bytes.value()), magnitude(node.snapshot_bytes.value())});
}

}  // namespace quorate::sim
