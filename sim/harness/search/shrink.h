// Takes out of a failing run all that its violation can do without, and makes the rest short.
//
// A run that fails in a swarm has five nodes, forty writes and seven faults, and mostly two of them
// matter. Here that seed's own draws are written down as a scenario (pinned.h), and then one thing
// after the other is taken away or made plain (simpler.h) for as long as it fails in the same way:
// delta debugging, after Zeller and Hildebrandt's ddmin. What a person reads is the run's events,
// so after that time is compressed and other seeds are tried (shorter.h), in rounds with ever more
// seeds. The result is a scenario like any other: to be read, replayed, and kept as a test.
//
// The load is cut first, which makes each later try cheaper. A race rarely survives the removal of
// a fault, so the last one or two faults are also tried alone, with other seeds. Faults of one kind
// and node that overlap, or nearly do, are merged. If the run is still large, one of the longest
// faults is tried alone, made wider (wider_faults.h), with five writes.
//
// While a stall is shrunk, a run waits only an eighth of `recover_within_ms`. The result is checked
// with the full wait, at the latest after half of the time that is left. If that run passes, the
// shrink goes back to the last checked run, and continues with the full wait.
//
// A smaller scenario could fail for a new reason, such as a timeout that no cluster can meet. To
// rule that out, if the original scenario passes without its faults, or without the store's
// --mistake, each copy must do so, too.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/harness/check/verdict.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"
#include "sim/harness/search/deadline.h"
#include "sim/harness/search/shrink_steps.h"

namespace quorate::sim {

struct Shrunk {
  // Breaks that check with its own seed, and says what it is. It expects nothing.
  Scenario scenario;
  Violated violated;
  std::string was;  // "5 nodes, 3 clients, 42 requests, 7 faults"
  std::string is;   // likewise
  std::uint64_t runs = 0;
  std::uint64_t events_before = 0;  // as a report counts them
  std::uint64_t events = 0;
  RunResult run = {};
  // Rebuilds `scenario` from the original, except for its listed holds. Not valid after a thorough
  // shrink.
  ShrunkName name = {};
  bool is_partial = false;  // a limit or an interrupt has ended the removal of faults and requests
  bool has_tested_conditions = false;  // the run was tried without each of its conditions_of()
};

// How far a shrink goes. Each depth continues where the one before it ends.
enum class ShrinkDepth : std::uint8_t {
  story,     // the steps that a ShrunkName can hold; a run that hangs ends it
  file,      // also the holds of threads
  thorough,  // also round numbers, and many more seeds; the failure may leave its group
};

struct ShrinkOptions {
  // Once it is true, what is found so far is the result.
  const std::atomic<bool>* interrupted = nullptr;
  // Called now and then: how far it has come, and in how many runs.
  std::function<void(const std::string& is, std::uint64_t runs)> progress = {};
  // The search for a shorter run ends when all runs together have had that many events.
  std::uint64_t effort = 500'000;
  Deadline deadline = {};
  ShrinkDepth depth = ShrinkDepth::thorough;
  int jobs = 0;  // as in Jobs; only costly runs are worth more than one
  // With warm workers, the whole search has a budget (work_budget.h) of the effort and these runs.
  // The holds of threads get as many runs again. Under a deadline, each progress renews the budget.
  std::uint64_t costly_runs = 200;
  // It reduces only the holds of threads (fewer_holds.h), and keeps the seed and all else.
  bool only_holds = false;
};

// Nothing, if no check is broken with that seed. Expectations do not count: they describe the whole
// run, and a smaller one would miss them trivially. Unless time or an interrupt ends the search,
// the same arguments give the same result with any number of jobs.
std::optional<Shrunk> shrink(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ShrinkOptions& options = {});

// Returns the work that a shrink may do unless it is thorough, if `costly_runs` do not allow more.
std::uint64_t work_of_shrink(const NodeKind& kind, const ShrinkOptions& options = {});

// Returns whether the run may have taken long without counting any work.
bool may_have_hung(const RunResult& run);

// Returns "1 write and 2 faults": those that the run has made before its violation, including the
// writes of checks. That takes one more run.
std::string load_and_faults(const NodeKind& kind, const Shrunk& shrunk);

}  // namespace quorate::sim
