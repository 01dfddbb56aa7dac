// Simpler copies of a scenario: each has one thing less, or one thing that is easier to read.
//
// shrink.h keeps those that still fail. Each step lowers a value or moves it towards a fixed one,
// and no step undoes another, so every sequence of steps ends.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

// Gets one simpler scenario, which it may keep. Returns true if no more are wanted.
using Attempt = std::function<bool(Scenario& simpler)>;

inline constexpr std::uint64_t kUsualOtherSeeds = 20;  // see Simplification::other_seeds
// A run of this size is small enough to read.
inline constexpr std::int64_t kFewFaults = 2, kFewWrites = 5;

struct Simplification {
  // Offers the copies one at a time, the boldest first. Requires a scenario as pinned() gives it;
  // so are the copies.
  void (*offer)(const NodeKind&, const Scenario&, const Attempt&);
  // Further seeds to try with each copy. A change that shifts the timing of a run may move the bug
  // to a different seed.
  std::uint64_t other_seeds = 0;
};

// Those that make a story shorter: fewer faults, nodes, requests and clients.
extern const std::vector<Simplification> kReductions;
// Takes unusual delays, clocks, settings and sizes away, so that a story names only needed ones.
extern const std::vector<Simplification> kPlainerConditions;
// All of them, the most telling first.
extern const std::vector<Simplification> kSimplifications;

}  // namespace quorate::sim
