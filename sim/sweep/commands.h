// The commands `sweep` and `merge`, from their arguments to their exit codes.
//
// Both throw BadInput and ScenarioError, and do so before the long work begins.
#pragma once

#include <functional>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/sweep/arguments.h"
#include "sim/sweep/subject.h"

namespace quorate::cli {

// `amend` may add to the result before it is written.
int run_sweep(const SweepArguments& arguments, sim::Subject& subject,
              const std::vector<sim::Scenario>& scenarios,
              const std::function<void(reports::SweepResult&)>& amend = {});

int run_merge(const MergeArguments& arguments);

}  // namespace quorate::cli
