// Searches the runs near a failing one for the same failure.
//
// Any change to the code may change the run of a seed, which then passes although the bug is still
// there. Three sorts of run are near it, and are tried in turns: the shrunk scenario with other
// seeds, the same cluster and faults with other delays, and the following seeds of its scenario.
// In another build, the shrunk scenario's holds may be in the wrong places, so some of its runs
// move them within their functions, and some draw them again.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/harness/run/runs.h"
#include "sim/harness/search/known_failures.h"
#include "sim/harness/search/recorded_failure.h"

namespace quorate::sim {

// The number of similar runs that a search tries.
inline constexpr std::uint64_t kNearbyRuns = 1500;

// A progress callback, called often with a short description of the current work.
using Doing = std::function<void(const std::string& what)>;

// A failure, and the runs that showed it: each scenario with its own seed.
struct SoughtFailure {
  RecordedFailure record;
  std::optional<Scenario> shrunk;
  std::optional<Scenario> original;
  std::optional<std::int64_t> search_us = {};  // the time limit of a nearby search
  KnownFailures known = {};                    // the failures that a search ignores

  // Returns whether `violated` is the violation that the shrunk run had when its file was written.
  // In a file without a signature, that violation may be in a different group than `record`.
  bool is_as_shrunk(const NodeKind& kind, const Violated& violated) const;
};

struct FailingRun {
  Scenario scenario;  // with the seed of the run
  RunResult result;
  bool is_in_file = true;  // `scenario.file` has this scenario, so a command can repeat the run
};

struct NearbySearch {
  std::uint64_t runs = 0;
  std::optional<FailingRun> found;
  bool is_cut_short = false;  // the time limit has ended the search
};

// Makes at most `runs` runs. Without a limit of time, the result does not depend on the number of
// jobs.
NearbySearch search_nearby(const NodeKind& kind, const SoughtFailure& failure, std::uint64_t runs,
                           const Jobs& jobs, const Doing& doing);

// Returns whether so few nearby runs fail, within a work budget, that a later search might miss the
// failure by chance.
bool is_rare(const NodeKind& kind, const SoughtFailure& failure, const Jobs& jobs,
             const Doing& doing);

// Like the above, but estimates from the scenario's failure rate: `failed` out of `runs`.
bool is_rare(std::uint64_t failed, std::uint64_t runs, std::uint64_t nearby_runs = kNearbyRuns);

}  // namespace quorate::sim
