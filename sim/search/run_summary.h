// A run as a sweep sees it: which one to play, and the little that is kept of it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/check/verdict.h"
#include "sim/search/strategy/trail.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

struct PlannedRun {
  std::size_t scenario = 0;  // an index into the scenarios of the sweep
  std::uint64_t seed = 0;
  bool needs_trail = false;
};

// The faults that struck while clients were still at work.
struct StruckFaults {
  std::uint32_t kinds = 0;        // bit N: FaultKind N
  bool any_drawn = false;         // one of the scenario's random_faults did
  std::vector<std::size_t> idle;  // those of the scenario's `faults` that did not; ascending
};
static_assert(kFaultKinds <= 32);

class Runner;
// Of the run that `runner` has just played.
StruckFaults struck_faults(const Runner& runner, const Scenario& scenario);

struct RunSummary {
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
  std::int64_t took_us = 0;  // on this machine
  bool is_judged = true;     // no check gave up
  std::optional<Violated> violated;
  StruckFaults faults;
  Trail trail = {};  // if it was asked for
};

// Returns whether more runs are wanted.
using TakeRun = std::function<bool(const PlannedRun&, const RunSummary&)>;

}  // namespace quorate::sim
