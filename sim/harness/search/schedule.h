// Decides which runs a sweep makes next.
//
// A swarm draws its faults from the seed, so every seed is new ground. Any other scenario is a
// regression test: it was written for its own seed, and further seeds only vary its timing.
//
// Each scenario has a fixed sequence of seeds, and a sweep runs a prefix of each. Time and the
// number of jobs decide only how the sequences are cut into rounds and, under a time limit, how
// long the prefixes get. The first round has one run of every scenario. Without a time limit they
// then advance together, in stages that end after 16, 32, 64, ... runs of the most expensive swarm.
// The others run ahead, so that each gets its share of the work. The work is counted in the events
// of the first 16 runs: unlike time, that is the same on every machine.
//
// If runs are expensive, a whole sweep may be shorter than one stage. Such runs follow one fixed
// order, with or without a time limit: the next run goes to the scenario that is furthest below its
// share of the work. Within a round the work is estimated, so the order does not depend on the
// number of jobs. A late scenario has no part in the first round. Its first run waits until its
// share covers the expected work, and begins a round.
//
// A round of users' tests is sorted by seed. So runs that share a checkpoint follow each other, and
// each shard begins with other tests.
//
// The one exception to the fixed order is a sweep of tests whose first round turns out not to fit
// into its time limit. Then whole suites run first, and single tests follow in the order of
// urgent_tests(). Slow tests often stand together, so a sample from the rest of the list has to
// confirm the estimate.
//
// Seeds run in order, since no strategy for choosing them has found bugs faster.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "reports/model/run_together.h"
#include "sim/harness/search/shard.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

inline constexpr std::uint64_t kLastSeed = UINT64_MAX - 1;

struct PlannedRun {
  std::size_t scenario = 0;  // an index into the scenarios of the sweep
  std::uint64_t seed = 0;
};

struct SweepPlan {
  std::uint64_t first_seed = 0;
  std::uint64_t last_seed = 999;  // inclusive, at most kLastSeed
  std::optional<std::int64_t> lasts_us = {};
  // If true, regression tests run their own seed first, and then each gets a tenth of the seeds.
  // Under a time limit they share a tenth of the time instead. If false, they are run like swarms.
  bool favours_swarms = false;
  Shard shard = {};
  bool has_costly_runs = false;
  // For each scenario that runs a whole test suite, its number of tests (NodeKind::together_of()).
  // Such a scenario begins with seed 0, after the first round if that fits into the time.
  std::map<std::size_t, std::uint64_t> together_of = {};
  // If false, the time limit ends even the first round.
  bool runs_each_scenario = true;
  bool is_of_tests = false;  // the scenarios are a user's own tests
  // For each late scenario, the expected work of its first run. Requires `has_costly_runs`.
  std::map<std::size_t, std::uint64_t> late = {};
};

// Describes the settings on which all shards of one sweep must agree.
std::string plan_text(const SweepPlan& plan);

bool is_swarm(const Scenario& scenario);

class Schedule {
 public:
  Schedule(const std::vector<Scenario>& scenarios, const SweepPlan& plan, int jobs);

  // Returns the next runs, or none when the sweep is over. A run that is not reported to played()
  // is returned again.
  std::vector<PlannedRun> next_round(std::int64_t elapsed_us);
  // Guesses `count` costly runs that will follow this round, for workers that would otherwise idle.
  std::vector<PlannedRun> likely_after(std::vector<PlannedRun> round, std::size_t count) const;
  // Returns whether `run` is the one that its scenario gets next.
  bool is_next(const PlannedRun& run) const {
    const Lane& lane = lanes_[run.scenario];
    return lane.left > 0 && lane.seeds[lane.runs] == run.seed;
  }
  // Schedules no more runs of `scenario`. The rest of the round must be planned again.
  void drop(std::size_t scenario) { lanes_[scenario].left = 0; }
  // Called when `test` fails. Its first 16 runs then take priority over other tests, even in the
  // first round, so that the report can tell how often and when it fails.
  void favour(std::size_t test) { lanes_[test].is_favoured = lanes_[test].together_of == 0; }
  // Records a finished run. `work` is its number of events plus Coverage::work.
  void played(const PlannedRun& run, std::int64_t took_us, std::uint64_t work = 1);
  // Records what a run of the whole `suite` has shown about each of its tests.
  void learn(std::size_t suite, std::span<const reports::RunTogether> tests);
  // Skips the first `runs` of `scenario`, which an earlier process made. Call it before any round.
  void skip(std::size_t scenario, std::uint64_t runs, double took_us, std::uint64_t events);
  // Ends the sweep soon after a failure. Call it before played() for the failing run. `scenario`
  // gets no further seed. The others finish their current stage or, under a time limit, their
  // first, so none is left out and the result does not depend on the number of jobs. A sweep of
  // costly runs ends at once.
  void wind_down(std::size_t scenario);

  // Call it after played(). Returns true when it first seems that single runs of all tests won't
  // fit into the time, and when that is confirmed. The rest of the round must be planned again.
  bool changes_order(std::int64_t elapsed_us);
  // Returns the real time that each run of `round` may take, if those are suites that run first. A
  // suite that exceeds it has no verdict, since it may hang, and is to be dropped.
  std::optional<std::int64_t> limit_of_suites(const std::vector<PlannedRun>& round,
                                              std::int64_t elapsed_us) const;
  // Returns the first runs of the tests that have not run yet, neither alone nor together. Late
  // scenarios are left out.
  std::vector<PlannedRun> first_runs() const;

  // Returns whether the time limit has passed. It stays false until each scenario has had a run or,
  // without `runs_each_scenario`, until one of them has.
  bool is_out_of_time(std::int64_t elapsed_us) const;
  // Returns the highest seed that was run, not counting each scenario's own `seed`.
  std::uint64_t reached() const { return reached_; }
  // Returns the number of runs left, or 0 under a time limit or if there are too many to count.
  std::uint64_t runs_left() const;

 private:
  // The seeds of one scenario that belong to this shard: its own, then those of the range.
  class Seeds {
   public:
    Seeds(std::size_t scenario, std::optional<std::uint64_t> own, std::uint64_t first,
          std::uint64_t last, Shard shard);
    std::uint64_t size() const { return size_; }
    std::uint64_t operator[](std::uint64_t nth) const;
    bool is_own(std::uint64_t seed) const { return seed == own_; }

   private:
    std::optional<std::uint64_t> own_;
    bool is_own_in_range_ = false;
    std::uint64_t first_ = 0;
    std::uint64_t step_ = 1;
    std::uint64_t size_ = 0;
  };

  struct Lane {
    Seeds seeds;
    bool is_test = false;           // a regression test, which has to leave time to swarms
    std::uint64_t together_of = 0;  // for a whole suite: how many preceding lanes are its tests
    bool is_favoured = false;
    bool has_started_job = false;   // its first run has also started a worker
    bool has_run_together = false;  // it has passed, or was skipped, in a run of its suite
    bool is_concurrent = false;     // as in RunTogether
    double shares = 1;              // its weight among the swarms, or among the tests
    std::uint64_t left = 0;
    std::uint64_t runs = 0;
    double spent_us = 0;
    std::uint64_t counted_runs = 0;  // the runs of this process, without those of skip()
    std::uint64_t work = 0;          // the total work of `counted_runs`
    std::uint64_t first_events = 0;  // the events of the lane's first stage
    std::uint64_t lead = 1;          // multiplies the length of this lane's stages
    std::uint64_t late_work = 0;     // as in SweepPlan::late, until the lane has a counted run

    // Requires that the lane has had a run.
    double mean_us() const { return spent_us / static_cast<double>(runs); }
  };

  bool may_first_runs_fit(std::int64_t elapsed_us) const;
  double expected_first_run_us() const;
  void choose_sample();
  std::vector<PlannedRun> rest_of_sample() const;
  std::vector<PlannedRun> suites_to_run_first() const;
  std::vector<PlannedRun> runs_up_to(std::uint64_t runs, bool Lane::*flag, bool value = true) const;
  std::vector<PlannedRun> urgent_tests(std::int64_t elapsed_us) const;
  std::vector<PlannedRun> next_stage(std::int64_t elapsed_us);
  std::vector<PlannedRun> next_costly_round() const;
  std::vector<PlannedRun> in_order(std::vector<PlannedRun> round) const;
  void drop_suites_longer_than(std::int64_t us);
  void add_runs(std::size_t scenario, std::uint64_t most, std::vector<PlannedRun>& round) const;
  std::vector<double> runs_owed(std::int64_t elapsed_us) const;
  bool is_in_first_round() const;
  void set_leads();
  // Returns the number of runs at which the current stage ends, for a lane whose lead is 1.
  std::uint64_t stage_end() const;

  std::optional<std::int64_t> lasts_us_;
  bool has_costly_runs_;
  bool runs_each_scenario_;
  bool is_of_tests_;
  std::uint64_t jobs_;
  std::uint64_t reached_;
  std::uint64_t most_work_ = 1;  // the greatest work of a single run
  bool are_leads_final_ = false;
  bool are_suites_first_ = false;
  // The first runs of single tests: how many there are, how many were made, and the time of those
  // that came after each job's first.
  std::uint64_t first_runs_ = 0, made_first_runs_ = 0;
  double warm_first_runs_us_ = 0;
  std::vector<std::size_t> sample_;  // tests from all over the list; empty until it is needed
  bool has_suites_ = false;
  std::vector<Lane> lanes_;  // by scenario
};

}  // namespace quorate::sim
