// Describes which faults of a real run the kernel causes, and which ones quorate only imitates.
#pragma once

#include "sim/program/recorded/real_plan.h"

namespace quorate::sim::program {

// Each function returns one clause per kind of fault in the plan; see Confirmation::by_kernel.
std::vector<std::string> done_by_kernel(const RealPlan& plan);
std::vector<std::string> done_by_quorate(const RealPlan& plan);

}  // namespace quorate::sim::program
