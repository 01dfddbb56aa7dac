// The place of a violation: what tells two failures of one check apart, whatever their seeds.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/check/verdict.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// Returns the first of these that applies:
// - For a missed expectation, the scenario's name.
// - For an anomaly or a crash that has a name, that name.
// - For a sentence that names a line of code, that line: "src/log.cc:17".
// - The main clause of the sentence, with a * for nodes, numbers, commands and quoted text:
//   "* wrote * to its log although it had arrived damaged".
// The cause of a lost value follows in parentheses: "a lost write (not synced)".
std::string failure_place(const Violated& violated, const Scenario& scenario);

// Each failure of a run as a violation of its own: the first, and then those of Violated::also.
std::vector<Violated> failures_in(const Violated& violated);

// Returns the failure as release 0.6.0 kept it, if that may differ. It may have secrets, so it is
// only for comparisons.
std::optional<Violated> as_formerly_kept(const Violated& failure);

using reports::is_expectation;

// Returns `path` as a code host shows it: without "." and "..", and relative if it is below the
// working directory.
std::string project_path(const std::string& path);
// The same for a path that is relative to the working directory, and may lead back into it.
std::string plain_path(const std::string& path);

}  // namespace quorate::sim
