// Plays runs that reached something rare again, with some of their faults drawn anew.
#include "sim/fault/lineage.h"
#include "sim/search/strategy/breeder.h"

namespace quorate::sim {

namespace {

class Varied final : public Breeder {
  std::uint64_t step_from(const Sighting&, Ground& ground) const override {
    return lineage::kVary.first + ground.roll(lineage::kVary.count);
  }
};

}  // namespace

std::unique_ptr<Strategy> make_varied() { return std::make_unique<Varied>(); }

}  // namespace quorate::sim
