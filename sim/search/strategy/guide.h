// The endless sequence of seeds that a strategy plays of one swarm.
//
// Seeds are chosen in batches, each when the one before has been played, and a batch's size depends
// only on the number of runs so far. So its runs can be played in parallel, and the sequence is the
// same with any number of jobs and on any machine.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "sim/search/strategy/strategies.h"
#include "sim/search/strategy/strategy.h"

namespace quorate::sim {

class Guide {
 public:
  Guide(const StrategyRow& strategy, Ground ground);

  bool needs_trails() const { return learns_; }
  // The seeds that are known to come next: at least one. Valid until the next call.
  std::span<const std::uint64_t> ahead();
  // The first of those has been played.
  void played(const Trail& trail);

  const Ground& ground() const { return ground_; }

 private:
  std::unique_ptr<Strategy> strategy_;
  bool learns_;
  Ground ground_;
  SeedList batch_;
  std::size_t next_ = 0;  // in the batch
  std::size_t runs_ = 0;
};

}  // namespace quorate::sim
