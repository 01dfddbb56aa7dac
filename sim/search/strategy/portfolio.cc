// Several strategies in turn. Each learns from the runs of all.
#include <array>

#include "sim/search/strategy/strategy.h"

namespace quorate::sim {

namespace {

class Portfolio final : public Strategy {
 public:
  SeedList choose(Ground& ground, std::size_t count) override {
    std::array<std::size_t, kMembers> counts{};
    for (std::size_t n = 0; n < count; ++n) ++counts[kTurns[(turn_ + n) % kTurns.size()]];
    std::array<SeedList, kMembers> chosen;
    for (std::size_t i = 0; i < kMembers; ++i) chosen[i] = members_[i]->choose(ground, counts[i]);
    SeedList seeds(count);
    for (std::uint64_t& seed : seeds) {
      SeedList& from = chosen[kTurns[turn_++ % kTurns.size()]];
      seed = from.back();
      from.pop_back();
    }
    return seeds;
  }

  void learn(Ground& ground, std::uint64_t seed, const Trail& trail) override {
    for (const auto& member : members_) member->learn(ground, seed, trail);
  }

 private:
  enum Member { uniform, weighted, varied, branching, kMembers };
  // The others shun costly runs, and with them all bugs of large values: `uniform` does not.
  static constexpr std::array kTurns{uniform, weighted, uniform, varied,
                                     uniform, weighted, uniform, branching};

  std::array<std::unique_ptr<Strategy>, kMembers> members_{make_uniform(), make_weighted(),
                                                           make_varied(), make_branching()};
  std::size_t turn_ = 0;
};

}  // namespace

std::unique_ptr<Strategy> make_portfolio() { return std::make_unique<Portfolio>(); }

}  // namespace quorate::sim
