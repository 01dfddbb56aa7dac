// Looks at the plans of several seeds, and plays the one that promises most for its cost.
//
// A plan takes microseconds to draw, a run a hundred times as long. Each level of each trait (three
// nodes; two or three crashes) has a weight: how much rarity per cost its runs have brought,
// relative to all runs. A plan promises the product of its weights. A level that is played often
// makes its own situations common, and so loses weight again.
#include <algorithm>
#include <atomic>
#include <span>

#include "sim/fault/lineage.h"
#include "sim/search/in_threads.h"
#include "sim/search/strategy/strategy.h"
#include "sim/search/strategy/traits.h"

namespace quorate::sim {

namespace {

// With more, the plans that it likes least are hardly ever played, and their mistakes stay hidden.
constexpr std::size_t kCandidates = 4;
constexpr std::uint64_t kPriorRuns = 8;  // a level begins as if it had this many average runs
constexpr std::uint64_t kRememberedRuns = 8192;
constexpr std::size_t kSeedsPerJob = 64;  // fewer are not worth a thread

constexpr std::uint64_t kOne = 1 << 12;  // weights are fixed-point numbers

class Weighted final : public Strategy {
 public:
  SeedList choose(Ground& ground, std::size_t count) override {
    SeedList candidates(count * kCandidates);
    for (std::uint64_t& seed : candidates) seed = lineage::root_of(ground.take_seed());
    std::vector<std::uint64_t> weights;
    for (const Yield& level : levels_) weights.push_back(weight_of(level));

    SeedList seeds(count);
    std::atomic<std::size_t> next{0};
    in_threads(std::min(ground.jobs, static_cast<int>(count / kSeedsPerJob)), [&](int) {
      Preview preview;
      for (std::size_t i = next++; i < count; i = next++) {
        std::uint64_t most = 0;
        for (const std::uint64_t seed :
             std::span(candidates).subspan(i * kCandidates, kCandidates)) {
          const std::uint64_t promise = product(weights, preview.of(ground.swarm, seed));
          if (promise >= most) seeds[i] = seed;
          most = std::max(most, promise);
        }
      }
    });
    return seeds;
  }

  void learn(Ground& ground, std::uint64_t seed, const Trail& trail) override {
    if (lineage::step_of(seed, 0) != 0) return;  // a child owes its yield to its parent's luck
    if (trail.sightings.empty()) return;         // its process died
    const std::vector<std::uint8_t>& traits = played_.of(ground.swarm, seed);
    const Yield yield{1 + ground.census.rarity(trail), trail.cost};
    levels_.resize(traits.size() * kTraitLevels);
    for (std::size_t i = 0; i < traits.size(); ++i)
      levels_[i * kTraitLevels + traits[i]].add(yield);
    all_.add(yield);
    if (++runs_ < kRememberedRuns) return;
    runs_ /= 2;
    all_.halve();
    for (Yield& level : levels_) level.halve();
  }

 private:
  struct Yield {
    std::uint64_t rarity = 0;
    std::uint64_t cost = 0;

    void add(const Yield& other) { *this = {rarity + other.rarity, cost + other.cost}; }
    void halve() { *this = {rarity / 2, cost / 2}; }
  };

  // Keeps its storage from seed to seed.
  struct Preview {
    Plan plan;
    std::vector<std::uint8_t> traits;

    const std::vector<std::uint8_t>& of(const Scenario& swarm, std::uint64_t seed) {
      draw_plan(swarm, seed, plan);
      traits_of(swarm, plan, traits);
      return traits;
    }
  };

  // Its share of all rarity, divided by its share of all cost.
  std::uint64_t weight_of(const Yield& level) const {
    constexpr std::uint64_t kWhole = 1 << 20;
    const std::uint64_t prior = kWhole * kPriorRuns / runs_;
    return kOne * (prior + kWhole * level.rarity / all_.rarity) /
           (prior + kWhole * level.cost / all_.cost);
  }

  static std::uint64_t product(const std::vector<std::uint64_t>& weights,
                               const std::vector<std::uint8_t>& traits) {
    constexpr std::uint64_t kCeiling = std::uint64_t{1} << 40;  // times any weight fits 64 bits
    std::uint64_t result = kOne * kOne;
    for (std::size_t i = 0; i < weights.size() / kTraitLevels; ++i)
      result = std::min(result * weights[i * kTraitLevels + traits[i]] / kOne, kCeiling);
    return result;
  }

  std::vector<Yield> levels_;  // by trait and level; empty before the first run
  Yield all_;
  std::uint64_t runs_ = 0;
  Preview played_;
};

}  // namespace

std::unique_ptr<Strategy> make_weighted() { return std::make_unique<Weighted>(); }

}  // namespace quorate::sim
