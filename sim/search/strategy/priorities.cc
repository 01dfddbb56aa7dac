// Every run ranks its nodes and changes the ranking at a few points, as PCT does with threads.
//
// PCT always runs the highest thread that can run. Here time passes and timeouts count, so a lower
// node is not stopped: its messages take longer (sim/fault/redraw.h).
#include "sim/fault/lineage.h"
#include "sim/search/strategy/strategy.h"

namespace quorate::sim {

namespace {

class Priorities final : public Strategy {
 public:
  SeedList choose(Ground& ground, std::size_t count) override {
    SeedList seeds(count);
    for (std::uint64_t& seed : seeds)
      seed =
          lineage::child_of(lineage::root_of(ground.take_seed()),
                            lineage::kPrioritize.first + ground.roll(lineage::kPrioritize.count));
    return seeds;
  }
};

}  // namespace

std::unique_ptr<Strategy> make_priorities() { return std::make_unique<Priorities>(); }

}  // namespace quorate::sim
