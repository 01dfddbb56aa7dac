#include "sim/search/strategy/guide.h"

#include <algorithm>
#include <utility>

namespace quorate::sim {

namespace {

// Small batches learn sooner, large ones keep many jobs busy: they grow with the search.
constexpr std::size_t kSmallestBatch = 8;
constexpr std::size_t kLargestBatch = 4096;
constexpr std::size_t kRunsPerSeedAhead = 8;

}  // namespace

Guide::Guide(const StrategyRow& strategy, Ground ground)
    : strategy_(strategy.make()), learns_(strategy.learns), ground_(std::move(ground)) {}

std::span<const std::uint64_t> Guide::ahead() {
  if (next_ == batch_.size()) {
    const std::size_t count = std::clamp(runs_ / kRunsPerSeedAhead, kSmallestBatch, kLargestBatch);
    batch_ = strategy_->choose(ground_, count);
    next_ = 0;
  }
  return std::span(batch_).subspan(next_);
}

void Guide::played(const Trail& trail) {
  ground_.census.add(trail);
  strategy_->learn(ground_, batch_.at(next_++), trail);
  ++runs_;
}

}  // namespace quorate::sim
