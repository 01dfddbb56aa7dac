// Finds out which of a run's faults its failure needs, alone or as one of several that can replace
// each other, and then when the failure became likely.
//
// A run can be repeated up to any instant and continued with new random choices: different delays,
// requests and random numbers, and each fault that is still to come only in half of the runs. The
// share of them that fail in the same way is the chance of the failure at that instant. It is
// measured around each fault, and then by bisection wherever it rises.
//
// As half of the runs lack a later fault, the chance about doubles at a fault that is needed. A
// message's delay is drawn when it is sent, so a race between messages is often decided at a send,
// not at an arrival. Three things are not drawn again: the drift of clocks, the store's election
// timeouts, and the seed that a running Server was given.
//
// The runs of a moment continue from just after its event. So a power loss can have 100 % there and
// less in the table of faults, where it may destroy different data in each run.
//
// A fault is needed if the original run does not fail in this way without it, and the continuations
// fail at most half as often without it. It is unclear instead if fewer than three more runs fail
// with it than without it. Runs without a verdict count as not failing.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "reports/model/why_result.h"
#include "sim/harness/run/runs.h"
#include "sim/harness/search/deadline.h"

namespace quorate::sim {

struct WhyOptions {
  std::uint64_t runs = 48;  // the number of runs from each measured instant
  Jobs jobs = {};
  // The limit on processor time per job. At the limit, the search returns its results so far.
  std::optional<std::int64_t> lasts_us = {};
  std::function<void(std::uint64_t runs)> progress = {};
  // Gets a first estimate of the needed faults, from a few runs, before the rest of the search.
  std::function<void(const reports::Why&)> on_faults = {};
  bool only_faults = false;  // the search ends after that first estimate
  Deadline deadline = {};    // ends the search as `lasts_us` does
};

// Returns nothing if the run does not fail by itself. Unless the search is cut short, the result
// depends only on the kind, the scenario, the seed and `runs`.
std::optional<reports::Why> why(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                                const WhyOptions& options = {});

}  // namespace quorate::sim
