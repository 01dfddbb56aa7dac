// Describes which faults of a real run the kernel causes, and which ones quorate only imitates.
#pragma once

#include "sim/program/recorded/real_plan.h"

namespace quorate::sim::program {

// Each gives a clause for each sort of fault in the plan.
std::vector<std::string> done_by_kernel(const RealPlan& plan);
std::vector<std::string> done_by_quorate(const RealPlan& plan);

}  // namespace quorate::sim::program
