// Procedures: sequences of actions and faults, each of which leads to one situation.
//
// Actions and faults that are drawn independently seldom meet, and a costly cluster gets too few
// runs to wait for that. sim/docs/faults.md describes each procedure. Its steps are ordinary
// faults, so a scenario can list them, and `shrink` can drop them.
#pragma once

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Appends the steps of up to `spec.count` procedures, one after the other, to `plan.faults`. Draws
// only those of `spec.procedures` for which the nodes have the actions.
void draw_procedures(const Scenario& scenario, const RandomFault& spec, const Choice& choice,
                     Plan& plan);

}  // namespace quorate::sim
