// Follows a run up to where it reached something rare, and goes on from there with other faults.
//
// The way there is played again, not restored from a copy: users' replicas can't be copied.
#include <algorithm>

#include "sim/fault/lineage.h"
#include "sim/search/strategy/breeder.h"

namespace quorate::sim {

namespace {

class Branching final : public Breeder {
  bool can_use(const Sighting& sighting) const override {
    return sighting.point < lineage::kBranch.count;
  }

  // Each point has one child, so the next few points are used, too.
  std::uint64_t step_from(const Sighting& sighting, Ground& ground) const override {
    const std::uint64_t later = ground.roll(std::uint64_t{2} << ground.roll(5));
    return lineage::kBranch.first + std::min(sighting.point + later, lineage::kBranch.count - 1);
  }
};

}  // namespace

std::unique_ptr<Strategy> make_branching() { return std::make_unique<Branching>(); }

}  // namespace quorate::sim
