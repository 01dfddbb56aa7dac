// Executes the runs of a warm worker, so that runs with a common prefix compute it only once.
//
// For a run with a Branch it keeps a trunk: a run that is paused at the branch's time. A forked
// copy of the process turns it into the branch, and has the same result as a run from the start.
// The trunk serves further branches of the same or a later time. Any other run ends it.
#pragma once

#include <optional>

#include "sim/harness/run/runner.h"
#include "sim/harness/run/runs.h"

namespace quorate::sim {

class Brancher {
 public:
  // A fork costs a millisecond, plus a page fault for each page that it changes. If the prefix took
  // less processor time than this, the trunk itself continues as the branch.
  static constexpr std::int64_t kLeastPrefixUs = 10'000;

  // `kind` must outlive this object.
  explicit Brancher(const NodeKind& kind, std::int64_t least_prefix_us = kLeastPrefixUs)
      : kind_(kind), least_prefix_us_(least_prefix_us) {}

  // Makes the run, and sets the result's `took_us` and `cpu_us`, which exclude the nodes' set-up.
  RunResult run(const RunOrder& order);

 private:
  void begin(const RunOrder& order, const RunOptions& options);
  RunResult run_branch(const RunOrder& order);

  const NodeKind& kind_;
  std::int64_t least_prefix_us_;
  Scenario scenario_;  // the scenario and seed of the run in `runner_`
  std::uint64_t seed_ = 0;
  std::optional<Runner> runner_;  // between two runs, holds the trunk if there is one
  Time paused_at_;
  std::int64_t prefix_us_ = 0;  // the processor time that the trunk has cost
  bool is_warm_ = false;
  std::int64_t began_us_ = 0;
  std::int64_t cpu_before_us_ = 0;
};

}  // namespace quorate::sim
