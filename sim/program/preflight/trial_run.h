// The run without faults that comes before a sweep, and shows whether the system works at all.
#pragma once

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/prepared.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Throws BadInput unless a write is confirmed and the client behaves, or CannotRun if the simulator
// may be at fault, or if all answers are ambiguous. Adds any other violation, and the warnings, to
// `prepared`.
void make_trial_run(const NodeKind& kind, const System& system, const Scenario& calm,
                    Prepared& prepared);

}  // namespace quorate::sim::program
