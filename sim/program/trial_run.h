// The run without faults that comes before a sweep, and shows whether the system works at all.
#pragma once

#include "sim/program/system.h"
#include "sim/run/node_kind.h"

namespace quorate::sim::program {

// Throws BadInput unless a write is confirmed and the client behaves, or CannotRun if the simulator
// may be at fault. Any other violation is left for the sweep to report.
void make_trial_run(const NodeKind& kind, const System& system, const Scenario& calm);

}  // namespace quorate::sim::program
