// Takes out of a failing run all that its violation can do without, and makes the rest short.
//
// A run that fails in a swarm has five nodes, forty writes and seven faults, and mostly two of them
// matter. Here that seed's own draws are written down as a scenario (pinned.h), and then one thing
// after the other is taken away or made plain (simpler.h) for as long as it fails in the same way:
// delta debugging, after Zeller and Hildebrandt's ddmin. What a person reads is the run's events,
// so after that time is compressed and other seeds are tried (shorter.h), in rounds with ever more
// seeds. The result is a scenario like any other: to be read, replayed, and kept as a test.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/harness/check/verdict.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"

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
  std::uint64_t digest = 0;
  bool is_out_of_time = false;  // ShrinkOptions::lasts_us has ended the search
};

struct ShrinkOptions {
  // Once it is true, what is found so far is the result.
  const std::atomic<bool>* interrupted = nullptr;
  // Called now and then: how far it has come, and in how many runs.
  std::function<void(const std::string& is, std::uint64_t runs)> progress = {};
  // The search for a shorter run ends when all runs together have had that many events.
  std::uint64_t effort = 500'000;
  // Processor time for each job. Then the whole search ends.
  std::optional<std::int64_t> lasts_us = {};
  // Whether recover_within_ms may be lowered, to cut the end of a run that makes no progress. A
  // test that is kept should not have that: correct code may need the time.
  bool may_lower_patience = false;
  int jobs = 0;  // as in Jobs; only costly runs are worth more than one
  // With warm workers, the whole search has a budget (work_budget.h) of the effort and these runs.
  // The holds of threads get as many runs again.
  std::uint64_t costly_runs = 200;
  // It reduces only the holds of threads (fewer_holds.h), and keeps the seed and all else.
  bool only_holds = false;
  // The failure stays in its group. Otherwise it may become another violation of the same check.
  bool keeps_group = false;
};

// Nothing, if no check is broken with that seed. Expectations do not count: they describe the whole
// run, and a smaller one would miss them trivially. Unless time or an interrupt ends the search,
// the same arguments give the same result with any number of jobs.
std::optional<Shrunk> shrink(const NodeKind& kind, const Scenario& scenario, std::uint64_t seed,
                             const ShrinkOptions& options = {});

// Shrinks a run that has `failed` within a small, fixed amount of work, and returns the story of
// the result, which is in the same group of failures. Returns nothing if the run has not become
// smaller, or after an interrupt. Only `interrupted`, `progress` and `jobs` of the options count.
std::optional<reports::ShortStory> shrink_briefly(const NodeKind& kind, const Scenario& scenario,
                                                  std::uint64_t seed, const RunResult& failed,
                                                  const ShrinkOptions& options = {});

}  // namespace quorate::sim
