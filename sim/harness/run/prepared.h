// What a kind of node contributes to a sweep, once it has tried out its nodes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/drill.h"
#include "reports/model/observation.h"
#include "sim/harness/run/run_result.h"
#include "sim/harness/run/tours.h"

namespace quorate::sim {

// A drill that a sweep makes before it passes (sim/harness/search/drills.h).
struct PlannedDrill {
  std::string scenario;   // one of NodeKind::scenarios()
  reports::Drill report;  // the report for the case that no check notices the drill
  // Maps the name of each user-defined check to its key in the system file. These checks run after
  // the check of Drill::promise.
  std::map<std::string, std::string> own_checks = {};
  // A variant of `scenario` with the full wait. Set if `scenario` saves time by a short wait, which
  // may fail a slow system.
  std::string full_wait_scenario = {};
  reports::Observations warnings_if_unnoticed = {};
};

// A run that NodeKind::prepare() has made, and in which a check was violated.
struct FailedTrial {
  std::string scenario;  // one of NodeKind::scenarios()
  std::uint64_t seed = 0;
};

// A scenario whose trials and runs are costly. The default sweep neither fits it nor runs it until
// it has done enough other work (schedule.h). If NodeKind::fit() then leaves it no random faults,
// it has become a trial that fails with its own seed.
struct LateScenario {
  std::string name;        // one of NodeKind::scenarios()
  std::uint64_t work = 0;  // an estimate for fit() and the first run, as in RunResult::cost()
};

struct Prepared {
  std::optional<FailedTrial> failed_trial = {};  // the first; every sweep counts it as a run
  std::optional<TourPlan> tours = {};            // always set if a scenario aims at sites
  std::vector<PlannedDrill> drills = {};
  reports::Observations warnings = {};
  std::vector<std::string> allowed_warnings = {};  // by name
  // The runs that the kind had to make already, by scenario. A sweep counts them instead of making
  // them again. They have not seen the sweep's own reports, so their digests may not repeat.
  std::map<std::string, RunResult> runs_with_seed_0 = {};
  std::optional<LateScenario> late = {};
};

}  // namespace quorate::sim
