// What `varied` and `branching` have in common: they play children of runs that reached something
// rare, and differ in the step from parent to child.
//
// Each situation has one parent: the run that reached it first, until a newer root reaches it, too.
// Situations that few runs have reached and that have cost little so far get the children.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/search/strategy/strategy.h"

namespace quorate::sim {

class Breeder : public Strategy {
 public:
  SeedList choose(Ground& ground, std::size_t count) final;
  void learn(Ground& ground, std::uint64_t seed, const Trail& trail) final;

 private:
  struct Parent {
    std::uint64_t seed = 0;
    Sighting sighting;
    std::uint64_t cost = 0;
    std::uint64_t children = 0;  // of all parents of this situation
  };

  virtual bool can_use(const Sighting& /*sighting*/) const { return true; }
  // One of sim/fault/lineage.h.
  virtual std::uint64_t step_from(const Sighting& sighting, Ground& ground) const = 0;

  std::optional<std::uint64_t> breed(Ground& ground);

  std::vector<Parent> parents_;
  // By situation: 1 + the index of its parent, or 0.
  std::vector<std::uint32_t> places_ = std::vector<std::uint32_t>(kSituations);
  SeedList recent_ = SeedList(1 << 14);  // children, by their hash: a repeat would be wasted
};

}  // namespace quorate::sim
