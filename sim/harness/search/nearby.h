// Searches the runs near a failing one for the same failure.
//
// Any change to the code may change the run of a seed, which then passes although the bug is still
// there. The search begins with the unshrunk run. Then its cluster and faults, and the shrunk
// scenario, take turns with other seeds. Each of those seeds tells its scenario, so that a command
// can name the run by the failure and --seed.
// In another build, the shrunk scenario's holds may be in the wrong places, so some of its runs
// move them within their functions, and some draw them again.
//
// In a sweep, the other seeds are new in each commit. The search ends after 1,500 runs, or after a
// fixed amount of work and at least 32 runs. All files that were fixed before share half of that. A
// sweep omits the search while another file of the group fails. For a shrunk name, any violation of
// the same check counts.
//
// The commands for a similar run name it by a `--seed` from 7,100,000,000 to 7,599,989,999, so they
// need no search while that run fails.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/harness/run/runs.h"
#include "sim/harness/saved/known_failures.h"
#include "sim/harness/saved/nearby_seeds.h"
#include "sim/harness/saved/recorded_failure.h"
#include "sim/harness/search/deadline.h"
#include "sim/harness/search/shard.h"

namespace quorate::sim {

// A progress callback, called often with a short description of the current work.
using Doing = std::function<void(const std::string& what)>;

// A failure, and the runs that showed it: each scenario with its own seed.
struct SoughtFailure {
  RecordedFailure record;
  std::optional<Scenario> shrunk;
  std::optional<Scenario> original;
  std::optional<Scenario> unshrunk = {};  // `original`, as pinned() gave it when it failed
  KnownFailures known = {};               // the failures that a search ignores
  // Without a `record`, any violation counts whose check has this mark_of_check().
  std::uint8_t check_mark = 0;
  // The nodes are now tested without a part of the failing run, so a pass does not show a fix.
  bool lacks_fault = false;
  // If its test has failed among others: that test's position in Coverage::tests, from the end.
  std::size_t test_from_end = 0;

  // Returns why `run` has skipped the failure's test, or nothing if that has run.
  std::optional<std::string> skip_reason_in(const RunResult& run) const;
};

struct FailingRun {
  Scenario scenario;  // with the seed of the run
  RunResult result;
  bool is_shrunk = false;
};

struct NearbySearch {
  std::uint64_t runs = 0;        // up to `found`, this includes those of the other shards
  std::uint64_t fresh_runs = 0;  // those with a seed of the search; skipped runs count in neither
  std::optional<FailingRun> found;
  bool is_cut_short = false;  // the deadline has ended the search, or runs were skipped
};

struct NearbyOptions {
  Deadline deadline = {};  // the unshrunk run is made however late it is
  Shard shard = {};
  std::uint64_t variant = 0;       // each value gives other seeds
  std::uint64_t divisor = 1;       // of the usual amount of work
  std::uint64_t earlier_runs = 0;  // that many of the variant's seeds are passed over
  bool is_only_of_shrunk = false;
};

// Makes the shard's part of a fixed amount of work. Unless the deadline ends it, the result depends
// neither on the machine nor on the number of jobs.
NearbySearch search_nearby(const NodeKind& kind, const SoughtFailure& failure, const Jobs& jobs,
                           const Doing& doing, const NearbyOptions& options = {});

// Returns the scenario that a search runs with one of its own seeds, or nothing if the failure has
// no run.
std::optional<Scenario> nearby_scenario(const NodeKind& kind, const SoughtFailure& failure,
                                        std::uint64_t seed);

}  // namespace quorate::sim
