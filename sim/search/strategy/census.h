// Counts how many runs of a search have reached each situation.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/search/strategy/trail.h"

namespace quorate::sim {

class Census {
 public:
  static constexpr std::uint64_t kAverageRarity = 1024;

  void add(const Trail& trail) {
    ++runs_;
    for (const Sighting& sighting : trail.sightings) {
      std::uint32_t& runs = runs_by_situation_[sighting.situation];
      if (runs == 0) ++situations_;
      if (runs < UINT32_MAX) ++runs;
    }
  }

  std::uint64_t runs_in(Situation situation) const { return runs_by_situation_[situation]; }
  std::uint64_t situations() const { return situations_; }

  // The worth of a run that has been added. Every situation is worth the same, and the runs that
  // reached it share that. Capped, so that one lucky run does not decide what is played for hours.
  std::uint64_t rarity(const Trail& trail) const {
    std::uint64_t sum = 0;
    for (const Sighting& sighting : trail.sightings) sum += runs_ / runs_in(sighting.situation);
    return std::min(sum * kAverageRarity / (situations_ + 1), 16 * kAverageRarity);
  }

 private:
  std::vector<std::uint32_t> runs_by_situation_ = std::vector<std::uint32_t>(kSituations);
  std::uint64_t runs_ = 0;
  std::uint64_t situations_ = 0;
};

}  // namespace quorate::sim
