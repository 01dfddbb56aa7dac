// Estimates what long values would cost a sweep, from the counted work of their trials.
//
// Some programs, clients above all, make a system call for each byte. Long values would then take
// nearly all of a sweep. So if their bytes would add over a quarter to its work, most swarms keep
// to a cheap length, and only the swarm `long_values` has longer ones. Counted work is the same on
// every machine, so a run still depends only on its scenario and seed.
#pragma once

#include <cstdint>

namespace quorate::sim::program {

class ValueCosts {
 public:
  // What a mean run of the default sweep writes: its long values, and their bytes if no limit
  // applies. scaled_swarms_test.cc compares these with the swarms.
  static constexpr std::int64_t kLongValuesPerRun = 12, kBytesPerRun = 200'000;

  // Each trial writes that many values. `plain_work` is the work of one with values of one byte.
  ValueCosts(std::int64_t writes, std::uint64_t plain_work);

  // Takes the work of a trial that has passed. Each must have longer values than the one before.
  void add(std::int64_t bytes, std::uint64_t work);

  // Returns whether a trial of that length may be made before the first runs.
  bool is_trial_quick(std::int64_t bytes) const;
  // Returns whether all swarms can afford the longest values so far.
  bool are_cheap() const;
  // Returns a length that they can afford beside `long_values`.
  std::int64_t cheap_bytes() const { return cheap_bytes_; }
  // Returns the expected work of all trials up to that length, and of a run of `long_values`.
  std::uint64_t work_of_late_start(std::int64_t bytes) const;

 private:
  std::int64_t work_of(std::int64_t written_bytes) const;

  std::int64_t writes_, plain_work_;
  std::int64_t usual_work_;                  // of a run with short values
  std::int64_t bytes_ = 1, extra_work_ = 0;  // of the last trial, beyond `plain_work_`
  std::int64_t cheap_bytes_ = 0;
};

}  // namespace quorate::sim::program
