// The start of a sweep: its kind prepares, and the first runs complete its scenarios.
//
// Scenarios that aim at sites need the tours (tours.h). Those are made in one batch with the runs
// that the schedule has before any such scenario, so an early failure does not wait for them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/harness/run/prepared.h"
#include "sim/harness/search/schedule.h"

namespace quorate::sim {

struct SweepOptions;  // sweep.h

struct SweepStart {
  struct Run {
    PlannedRun planned;
    RunResult result;
  };

  Prepared prepared = {};
  std::vector<Scenario> scenarios = {};
  // The index of the tours' scenario; all its runs are in `runs`.
  std::optional<std::size_t> tour = {};
  std::vector<Run> runs = {};  // the runs already made, which count for the sweep
  std::int64_t took_us = 0;    // the time that `runs` took
  // True if the sweep ends with `runs`. Its scenarios that aim at sites are then not fitted.
  bool is_all = false;
  std::string why_spoiled = {};  // the reason, if no further run can be made at all
};

// `scenarios` must not be fitted yet. `is_default`: the user has named none, so the kind may add
// some, and the tours count as runs of the first shard. Throws as NodeKind::prepare() does.
SweepStart start_sweep(const NodeKind& kind, std::vector<Scenario> scenarios, bool is_default,
                       const SweepOptions& options);

}  // namespace quorate::sim
