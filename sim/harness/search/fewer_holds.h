// Reduces the holds of threads in a failing run to those that it needs: the last step of shrink.h.
//
// Any change to a hold moves all that follows, so a failure that hangs on the timing of many
// threads keeps earlier holds that are not its cause. The search therefore begins at the end.
#pragma once

#include <functional>

#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// `made`: the holds of that pinned scenario's run. `fails` gets copies that list ever fewer and
// plainer holds; the last one for which it returns true is the result.
void reduce_holds(Scenario scenario, std::vector<MadeHold> made,
                  const std::function<bool(const Scenario&)>& fails);

// Returns whether `fault` lists a hold at an instruction.
bool lists_code(const FaultEntry& fault);

// Sets Hold::function in the scenario's holds at instructions, from the holds that its run `made`.
void name_functions(Scenario& scenario, const std::vector<MadeHold>& made);

}  // namespace quorate::sim
