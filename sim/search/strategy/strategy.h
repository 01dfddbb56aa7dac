// A way to choose the seeds that a search plays of one swarm. README.md compares them.
//
// A strategy sees plans and trails. It never sees the rules under test, a verdict or a clock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/search/strategy/census.h"
#include "sim/spec/scenario.h"
#include "sim/world/choice.h"

namespace quorate::sim {

using SeedList = std::vector<std::uint64_t>;

// What the strategies of one search share.
struct Ground {
  const Scenario& swarm;
  std::uint64_t first_seed = 0;
  std::uint64_t seed_step = 1;  // the seeds between belong to other shards
  int jobs = 1;
  Census census = {};
  std::uint64_t seeds_taken = 0;
  std::uint64_t rolls = 0;

  std::uint64_t take_seed() { return first_seed + seeds_taken++ * seed_step; }
  // One of 0 .. bound - 1.
  std::uint64_t roll(std::uint64_t bound) {
    return Choice(first_seed).below(bound, Purpose::strategy, 0, rolls++);
  }
};

class Strategy {
 public:
  virtual ~Strategy() = default;
  // Exactly `count` seeds to play next.
  virtual SeedList choose(Ground& ground, std::size_t count) = 0;
  // Called for every run, whoever chose it. The census has counted it already.
  virtual void learn(Ground& /*ground*/, std::uint64_t /*seed*/, const Trail& /*trail*/) {}
};

// Each is described in the file of its name.
std::unique_ptr<Strategy> make_uniform();
std::unique_ptr<Strategy> make_weighted();
std::unique_ptr<Strategy> make_priorities();
std::unique_ptr<Strategy> make_varied();
std::unique_ptr<Strategy> make_branching();
std::unique_ptr<Strategy> make_portfolio();

}  // namespace quorate::sim
