// Seeds that name a changed copy of another seed's run.
//
// A search that wants "that run again, with other faults from here on" has to tell the user how to
// repeat it. So the change is written into the seed, and replay, shrink and kept failures need to
// know nothing about it. Such seeds lie in [2^52, 2^53), where a double still holds every digit:
//
//   bit 52   bits 42..51   bits 32..41   bits 0..31
//   1        second step   first step    which root
//
// A step of 0 is none. What the steps do is in redraw.h.
#pragma once

#include <cstdint>

namespace quorate::sim::lineage {

// The numbers of the steps of one kind.
struct Steps {
  std::uint64_t first;
  std::uint64_t count;

  constexpr bool has(std::uint64_t step) const { return step >= first && step < first + count; }
};
inline constexpr Steps kVary{1, 447};
inline constexpr Steps kPrioritize{448, 64};
inline constexpr Steps kBranch{512, 512};  // the nth branches off at n/512 of the faults' window

inline constexpr int kRootBits = 32;
inline constexpr int kStepBits = 10;
inline constexpr int kMostSteps = 2;
inline constexpr int kBits = kRootBits + kMostSteps * kStepBits;

constexpr bool is_member(std::uint64_t seed) { return seed >> kBits == 1; }

// The ancestor of a member, without steps. Of any other seed, a root that stands in for it.
constexpr std::uint64_t root_of(std::uint64_t seed) {
  return std::uint64_t{1} << kBits | static_cast<std::uint32_t>(seed);
}

constexpr std::uint64_t step_of(std::uint64_t seed, int nth) {
  return is_member(seed) ? (seed >> (kRootBits + nth * kStepBits)) % (1 << kStepBits) : 0;
}

// Requires a member that has fewer than kMostSteps steps.
constexpr std::uint64_t child_of(std::uint64_t parent, std::uint64_t step) {
  return parent | step << (step_of(parent, 0) == 0 ? kRootBits : kRootBits + kStepBits);
}

}  // namespace quorate::sim::lineage
