// The runs that a folder of kept failures needs: trying a kept failure again, and shrinking.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/search/failure_file.h"
#include "sim/search/nearby.h"
#include "sim/search/sweep.h"

namespace quorate::sim {

// What is known of a file before it is run.
reports::KeptFailure kept_entry(const std::string& path, const FailureFile& file);

// For NodeKind::add_known_assertions(). The rarest comes first, so that no other hides its rate.
std::vector<std::string> known_assertions_in(const std::vector<reports::KeptFailure>& kept);

// Makes the runs of that file of the folder and, if they pass, searches near them (nearby.h).
// Shrinks the run that fails unless the file has it already. Throws ScenarioError if its shrunk
// scenario is not valid.
reports::KeptFailure run_kept(const NodeKind& kind, const std::string& path,
                              const std::map<std::string, FailureFile>& folder,
                              const SweepOptions& options, const Doing& doing);

// Fills in `shrunk` and `is_rare` of `failure`, which is one of `result`, if its file will need
// them. False if it has not: an interrupt leaves all of the work to a later sweep.
bool shrink_failure(const NodeKind& kind, const std::vector<Scenario>& scenarios,
                    const reports::SweepResult& result, reports::Failure& failure,
                    const SweepOptions& options, const Doing& doing);

}  // namespace quorate::sim
