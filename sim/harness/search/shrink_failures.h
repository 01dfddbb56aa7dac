// Shrinks the failures of a sweep, each once. The screen, the saved file, the page and the pack
// all show the resulting run.
#pragma once

#include <optional>
#include <vector>

#include "sim/harness/search/nearby.h"
#include "sim/harness/search/shrink.h"
#include "sim/harness/search/sweep.h"

namespace quorate::sim {

// Adds to the story of a shrunk run how far the shrink has come, and whether the failure needs
// clock skew. That takes up to four further runs.
void describe_shrink(const NodeKind& kind, const Shrunk& shrunk, reports::ShortStory& story);
// Gives a later result of the same sweep the runs that were shrunk before.
void keep_shrunk_runs(const std::vector<reports::Failure>& earlier, reports::SweepResult& later);

struct FailureShrinker {
  // Shrinks the run of `failing` with its own seed. Returns nothing if that can't be done, or if
  // there was no time for any step.
  std::optional<Shrunk> shrink_run(const Scenario& failing, const std::string& check,
                                   const Deadline& deadline) const;

  // Returns the indexes of the failures that need a shrink, in the order of the report.
  std::vector<std::size_t> failures_in(const reports::SweepResult& result) const;
  // Estimates the time for those failures, from the speed of the sweep's runs.
  std::int64_t expected_us(const reports::SweepResult& result) const;
  // Shrinks those failures, and gives the result to `options.checkpoint` at first and after each.
  void shrink_all(const std::vector<Scenario>& scenarios, const Sweeper& sweeper,
                  const Deadline& deadline, reports::SweepResult& result) const;

  const NodeKind& kind;
  const SweepOptions& options;
  const Doing& doing;
  bool is_for_files = true;   // all failures are shrunk, and not only those that get a screen
  bool is_for_screen = true;  // the short stories tell of the shrunk runs
};

}  // namespace quorate::sim
