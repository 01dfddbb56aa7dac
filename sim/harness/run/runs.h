// Runs in worker processes: the one way to make many runs, and to run code that may crash.
//
// If a run kills its worker, or a test framework or sanitizer reports an error, that is the run's
// violation. If kind.is_trusted(), a death outside a node's turn throws instead (own_death.h).
//
// Nodes that are separate programs run in warm workers (warm_workers.h), where such a death leaves
// the run without a verdict. If their set-up fails, these functions throw CannotRun.
//
// Each run of linked code starts from the same image of the process. Unless the kind is trusted, a
// sample of the runs (repeat_sample.h) is made a second time, and a difference is a violation.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim {

// Ends the sentence of a violation that shows only after other runs in the same process.
inline constexpr const char* kNotAlone =
    "; this run alone does not show it: an earlier one has left something behind, in globals or in "
    "damaged memory";

struct RunOrder {
  const Scenario& scenario;
  std::uint64_t seed;
  RunOptions options = {};
};

struct Jobs {
  // The number of worker processes. 0, meant for a few short runs, uses no worker for a trusted
  // kind with a planted bug, and otherwise one.
  int count = 0;
  const std::atomic<bool>* interrupted = nullptr;
  // A run in a warm worker that takes more real time than this, its set-up aside, has no verdict.
  std::int64_t longest_run_us = INT64_MAX;

  bool is_interrupted() const { return interrupted != nullptr && *interrupted; }
};

// Makes the runs order(0) to order(count - 1), and calls `take` with their results in this order
// and in this process, until it returns false or the jobs are interrupted. `order` may be called in
// a worker and more than once, and its scenario must stay until the next call. Returns the number
// of jobs that ran.
int run_all(const NodeKind& kind, std::size_t count,
            const std::function<RunOrder(std::size_t)>& order, const Jobs& jobs,
            const std::function<bool(std::size_t, RunResult&)>& take);

// Makes one run. If its worker dies, the result has the events up to then. A passing run is
// repeated to check determinism, unless its events are requested or `checks_repeats` is off.
RunResult run_one(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                  const RunOptions& options = {});

// Prints to standard error that a run is made again because of this signal.
void tell_of_kill(int signal);

// Returns the limits of run_all()'s workers, for callers that start workers of their own.
WorkerSettings worker_settings(const NodeKind& kind, const Jobs& jobs);

}  // namespace quorate::sim
