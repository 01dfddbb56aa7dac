// Starts a sweep: calls NodeKind::prepare(), and makes the runs that NodeKind::fit() needs.
//
// Scenarios that inject faults at call sites need tours, the runs that discover those sites
// (tours.h). The tours run in one batch with the runs scheduled before any such scenario, so they
// do not delay an early failure.
//
// No run of the start is repeated to check determinism, except by its seed (sweep.h).
//
// A trial or a tour that fails counts as a run of the sweep, whichever scenarios were named.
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
  // The index of Prepared::late, until the sweep has fitted that scenario.
  std::optional<std::size_t> late = {};
  // A trial or a tour that counts only because it has failed. Its scenario gets no other run.
  std::optional<Run> trial = {};
  std::vector<Run> runs = {};  // the runs already made, which count for the sweep
  // True if the sweep ends after `runs`. Scenarios that need tours then skip NodeKind::fit().
  bool is_all = false;
  std::string why_spoiled = {};  // the reason, if no further run can be made at all

  // Returns whether the sweep has to draw seeds for that scenario.
  bool is_scheduled(std::size_t scenario) const {
    return scenario != tour && (!trial || scenario != trial->planned.scenario);
  }
};

// Requires that NodeKind::fit() has not been applied to `scenarios`. `is_default` means that the
// user named no scenario: the kind may then add some, and the tours count as runs of the first
// shard. Throws as NodeKind::prepare() does.
SweepStart start_sweep(const NodeKind& kind, std::vector<Scenario> scenarios, bool is_default,
                       const SweepOptions& options);

}  // namespace quorate::sim
