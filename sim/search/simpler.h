// What is simpler than this scenario? Copies of it, each with one thing less, or with one thing
// that is easier to read.
//
// Data for shrink.h, which keeps those that still break. Each step goes down or towards one fixed
// value and none leads back, so whoever takes steps for as long as there are any comes to an end.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/run/node_kind.h"

namespace quorate::sim {

// Gets one simpler scenario, which it may keep. True: no more are wanted.
using Attempt = std::function<bool(Scenario& simpler)>;

struct Simplification {
  // Offers the copies one at a time, the boldest first. Requires a scenario as pinned() gives it;
  // so are the copies.
  void (*offer)(const NodeKind&, const Scenario&, const Attempt&);
  // After such a change so much else comes at another time that the same bug may well show with
  // another seed: so many more are worth a try.
  std::uint64_t other_seeds = 0;
};

// The most telling first.
extern const std::vector<Simplification> kSimplifications;

}  // namespace quorate::sim
