// What a kind of node contributes to a sweep, once it has tried out its nodes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/drill.h"
#include "reports/model/observation.h"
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

struct Prepared {
  std::vector<std::string> further_defaults = {};  // scenarios that the default sweep needs, too
  std::optional<TourPlan> tours = {};              // always set if a scenario aims at sites
  std::vector<PlannedDrill> drills = {};
  reports::Observations warnings = {};
  std::vector<std::string> allowed_warnings = {};  // by name
};

}  // namespace quorate::sim
