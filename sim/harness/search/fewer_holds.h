// Minimizes the thread suspensions (see Hold) in a failing run. This is the last step of shrink.h.
//
// Changing a hold shifts all later events, so a failure that depends on the timing of many threads
// seems to need earlier holds that are not its cause. The search therefore begins at the end.
#pragma once

#include <functional>

#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// `scenario` must come from pinned(), and `made` lists the holds in its run. Calls `fails` on
// copies with fewer and simpler holds. The last copy for which it returns true is the result.
void reduce_holds(Scenario scenario, std::vector<MadeHold> made,
                  const std::function<bool(const Scenario&)>& fails);

// Returns whether `fault` lists a hold at an instruction.
bool lists_code(const FaultEntry& fault);

// Sets Hold::function in the scenario's holds at instructions, from the holds that its run `made`.
void name_functions(Scenario& scenario, const std::vector<MadeHold>& made);

}  // namespace quorate::sim
