// Removes most faults of a failing run that has many. This is the first step of shrink.h.
//
// Few of them matter, and runs may be costly, so each try removes many at once: those that were
// never injected, then whole kinds, then halves and ever smaller parts. Removing a fault changes
// all that follows it, so the later parts go first.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "sim/harness/run/run_result.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

using FaultIndexes = std::vector<std::size_t>;  // into Scenario::faults, ascending

// Returns the index of the first of these sets of faults with which the run still fails, if any.
using FirstFailing = std::function<std::optional<std::size_t>(const std::vector<FaultIndexes>&)>;

// `scenario` must come from pinned(), and `fates` from its run. Returns the last set that
// `first_failing` has chosen, or an empty one if it has chosen none.
FaultIndexes thin_faults(const Scenario& scenario, const std::vector<FaultFate>& fates,
                         const FirstFailing& first_failing);

// Returns `scenario` with only these of its faults. Ignores an index that is out of range.
Scenario with_only_faults(Scenario scenario, const FaultIndexes& faults);

}  // namespace quorate::sim
