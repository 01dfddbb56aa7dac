#include "sim/program/system/value_costs.h"

#include <algorithm>

namespace quorate::sim::program {

namespace {

// A run with short values costs at least this much, or as much as that many trials.
constexpr std::int64_t kLeastUsualWork = 30'000, kTrialsPerUsualRun = 10;

}  // namespace

ValueCosts::ValueCosts(std::int64_t writes, std::uint64_t plain_work)
    : writes_(writes),
      plain_work_(static_cast<std::int64_t>(plain_work)),
      usual_work_(std::max(kLeastUsualWork, kTrialsPerUsualRun * plain_work_)) {}

// The work need not be proportional to the length, so each trial vouches only up to its own.
void ValueCosts::add(std::int64_t bytes, std::uint64_t work) {
  constexpr std::int64_t kPartOfUsualRun = 8;  // leaves room for the share of `long_values`
  bytes_ = bytes;
  extra_work_ = std::max<std::int64_t>(static_cast<std::int64_t>(work) - plain_work_, 1);
  const std::int64_t affordable =
      usual_work_ * writes_ * bytes / (kPartOfUsualRun * kLongValuesPerRun * extra_work_);
  cheap_bytes_ = std::max(cheap_bytes_, std::min(bytes, affordable));
}

bool ValueCosts::is_trial_quick(std::int64_t bytes) const {
  constexpr std::int64_t kUsualRuns = 2;
  return work_of(writes_ * bytes) <= kUsualRuns * usual_work_;
}

// A third of the other work is a quarter of all.
bool ValueCosts::are_cheap() const {
  return 3 * work_of(std::min(kBytesPerRun, kLongValuesPerRun * bytes_)) <= usual_work_;
}

std::uint64_t ValueCosts::work_of_late_start(std::int64_t bytes) const {
  constexpr std::int64_t kBytesOfLateRun = 400'000;  // see sim/swarms/long_values.json
  const std::int64_t trials = bytes > bytes_ ? writes_ * (bytes + bytes / 2) : 0;
  return static_cast<std::uint64_t>(usual_work_ + work_of(trials + kBytesOfLateRun));
}

std::int64_t ValueCosts::work_of(std::int64_t written_bytes) const {
  return extra_work_ * written_bytes / (writes_ * bytes_);
}

}  // namespace quorate::sim::program
