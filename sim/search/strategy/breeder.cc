#include "sim/search/strategy/breeder.h"

#include <utility>

#include "sim/fault/lineage.h"

namespace quorate::sim {

namespace {

constexpr int kRivalParents = 8;
constexpr std::uint64_t kRunsPerRoot = 4;  // children keep their root's cluster and workload

}  // namespace

SeedList Breeder::choose(Ground& ground, std::size_t count) {
  SeedList seeds(count);
  for (std::uint64_t& seed : seeds) {
    const std::optional<std::uint64_t> child = breed(ground);
    seed = child ? *child : lineage::root_of(ground.take_seed());
  }
  return seeds;
}

std::optional<std::uint64_t> Breeder::breed(Ground& ground) {
  if (parents_.empty() || ground.roll(kRunsPerRoot) == 0) return {};
  const auto effort = [&ground](const Parent& parent) {
    return (ground.census.runs_in(parent.sighting.situation) + parent.children) * parent.cost;
  };
  Parent* best = &parents_[ground.roll(parents_.size())];
  for (int n = 1; n < kRivalParents; ++n)
    if (Parent& rival = parents_[ground.roll(parents_.size())]; effort(rival) < effort(*best))
      best = &rival;
  ++best->children;
  const std::uint64_t child = lineage::child_of(best->seed, step_from(best->sighting, ground));
  if (std::exchange(recent_[mix(child) % recent_.size()], child) == child) return {};
  return child;
}

void Breeder::learn(Ground&, std::uint64_t seed, const Trail& trail) {
  if (!lineage::can_have_children(seed)) return;
  for (const Sighting& sighting : trail.sightings) {
    if (!can_use(sighting)) continue;
    std::uint32_t& place = places_[sighting.situation];
    if (place == 0) {
      parents_.push_back({seed, sighting, trail.cost, 0});
      place = static_cast<std::uint32_t>(parents_.size());
    } else if (seed == lineage::root_of(seed)) {
      parents_[place - 1] = {seed, sighting, trail.cost, parents_[place - 1].children};
    }
  }
}

}  // namespace quorate::sim
