// The seeds of the searches near a saved failure. They have a range of their own, which people do
// not type, so a seed tells whether such a search has chosen it.
#pragma once

#include <cstdint>

namespace quorate::sim {

inline constexpr std::uint64_t kFirstNearbySeed = 7'100'000'000;
inline constexpr std::uint64_t kSeedsPerVariant = 10'000, kNearbyVariants = 49'999;

inline bool is_nearby_seed(std::uint64_t seed) {
  return seed - kFirstNearbySeed < kNearbyVariants * kSeedsPerVariant;
}

}  // namespace quorate::sim
