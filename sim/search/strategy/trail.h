// What a strategy learns of a run: the situations that it reached, and what it cost.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace quorate::sim {

// A hash of what scout.h tells apart. A collision only makes a situation look more common.
using Situation = std::uint16_t;
inline constexpr std::size_t kSituations = 1 << 16;

struct Sighting {
  Situation situation = 0;
  // When the run first reached it, as the next point at which a child can branch off (lineage.h).
  // kBranch.count: after the last one.
  std::uint16_t point = 0;
};

struct Trail {
  std::vector<Sighting> sightings;  // no situation twice
  std::uint64_t cost = 1;           // in events, so that it is the same on every machine; not 0
};

}  // namespace quorate::sim
