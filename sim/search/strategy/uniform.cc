// One seed after the other: the baseline.
#include "sim/search/strategy/strategy.h"

namespace quorate::sim {

namespace {

class Uniform final : public Strategy {
 public:
  SeedList choose(Ground& ground, std::size_t count) override {
    SeedList seeds(count);
    for (std::uint64_t& seed : seeds) seed = ground.take_seed();
    return seeds;
  }
};

}  // namespace

std::unique_ptr<Strategy> make_uniform() { return std::make_unique<Uniform>(); }

}  // namespace quorate::sim
