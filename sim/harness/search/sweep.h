// Plays many scenarios with many seeds, and groups the runs that fail.
//
// Without a time limit the result depends on nothing but scenarios, plan and code: not on the
// number of jobs, and not on the machine. Only its times do.
//
// A run of programs or of a user's test may be very slow, so none is repeated to check determinism
// until each scenario has run. Then the cheapest run is, or at the end if the time has not sufficed
// for all.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/deadline.h"
#include "sim/harness/search/pace.h"
#include "sim/harness/search/schedule.h"
#include "sim/harness/search/sweep_start.h"
#include "sim/harness/search/tally.h"

namespace quorate::sim {

struct SweepOptions {
  SweepPlan plan;
  Jobs jobs;
  // Otherwise it ends soon after a run is violated or given up; one of costly runs ends at its
  // first violation, and only there.
  bool keep_going = false;
  bool history = false;  // the stories of failures have their clients' history
  // The first failure of each scenario gets a story, even if that costs a replay.
  bool tells_each_scenario = false;
  Deadline deadline = {};  // of the whole command; it must have a limit if `plan` has
  // Called after each run. `total` is 0 where it is not known.
  std::function<void(std::uint64_t runs, std::uint64_t total, std::uint64_t violations)> progress;
  // Called once, when the kind has tried out its nodes.
  std::function<void(const Prepared&)> on_prepared = {};
  // Gets the result so far, as if the sweep were interrupted: at once for each of its first new
  // failures, and otherwise now and then.
  std::function<void(reports::SweepResult)> checkpoint = {};
  std::string commit = {};
  std::uint64_t build = 0;  // see reports::Resume
  KnownFailures known = {};

  // Returns the most time that is set aside for failures. The seeds keep half, or a frequent bug
  // would hide all others.
  std::int64_t most_reserve_us() const { return plan.lasts_us.value_or(0) / 2; }
};

// One sweep. All three arguments must outlive it.
class Sweeper {
 public:
  Sweeper(const NodeKind& kind, const std::vector<Scenario>& scenarios,
          const SweepOptions& options);
  // One that continues after start_sweep(). It fits the late scenario when that is due.
  Sweeper(const NodeKind& kind, SweepStart& start, const SweepOptions& options);

  // Takes over the runs of an interrupted sweep, after it has repeated some of them. Returns
  // why it does not; empty if it does. Call it before run().
  std::string continue_from(reports::SweepResult earlier);

  // The result if the sweep were interrupted now.
  reports::SweepResult so_far() { return result(/*is_interrupted=*/true); }

  // Takes seeds until the plan is done, or only `reserve_us()` is left of the time. After the
  // latter it can be called again with a smaller reserve. Returns the result of all runs.
  reports::SweepResult run(const std::function<std::int64_t()>& reserve_us = {});
  // Whether run() has ended because no further run can be made. Its result has the reason.
  bool is_spoiled() const { return is_spoiled_; }

  // See Tally::told_run().
  const RunResult* told_run(const PlannedRun& run) const { return tally_.told_run(run); }

 private:
  using Take = std::function<bool(const PlannedRun&, const RunResult&)>;  // false ends the round

  Sweeper(const NodeKind& kind, const std::vector<Scenario>& scenarios, const SweepOptions& options,
          SweepStart* start);

  RunOrder order_for(const PlannedRun& run) const;
  void expect(const std::vector<PlannedRun>& round) const;
  void make_runs(const std::vector<PlannedRun>& runs, const Jobs& jobs, const Take& take);
  void run_suites_first(const std::vector<PlannedRun>& suites, std::int64_t limit_us,
                        const Take& take);
  bool repeats(reports::SweepResult& earlier) const;
  void take_first_runs();
  void take_failed_trial();
  bool is_unfitted(std::size_t scenario) const { return start_ && start_->late == scenario; }
  void fit_late_scenario();
  void note_if_cheapest(const PlannedRun& planned, const RunResult& run);
  void repeat_cheapest_run();
  bool is_checkpoint_due(bool is_news, Pace& pace);
  bool fails(const RunResult& run);
  reports::SweepResult result(bool is_interrupted);

  const NodeKind& kind_;
  const std::vector<Scenario>& scenarios_;
  const SweepOptions& options_;
  SweepStart* start_;
  SweepPlan plan_;
  Schedule schedule_;
  Tally tally_;
  std::int64_t suites_end_at_us_ = INT64_MAX;  // see RunOptions::suite_ends_at_us
  std::optional<reports::SweepResult> earlier_;
  std::optional<SweepStart::Run> cheapest_;  // of the passed runs, until it is repeated
  bool has_repeated_ = false;
  // The runs with new failures: all, and those up to the last checkpoint.
  std::uint64_t news_ = 0, told_news_ = 0;
  bool has_begun_ = false;
  int jobs_ = 1;
  bool is_spoiled_ = false;
};

reports::SweepResult sweep(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                           const SweepOptions& options);

}  // namespace quorate::sim
