// What is simpler than this scenario? Copies of it, each with one thing less, or with one thing
// that is easier to read.
//
// Data for shrink.h, which keeps those that still break. Each step goes down or towards one fixed
// value and none leads back, so whoever takes steps for as long as there are any comes to an end.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/spec/scenario.h"

namespace quorate::sim {

struct Simplification {
  // The boldest first. Requires a scenario as pinned() gives it; so are the results.
  std::vector<Scenario> (*of)(const Scenario&);
  // After such a change so much else comes at another time that the same bug may well show with
  // another seed: so many more are worth a try.
  std::uint64_t other_seeds = 0;
};

// The most telling first.
extern const std::vector<Simplification> kSimplifications;

}  // namespace quorate::sim
