// The run without faults that comes before a sweep, and shows whether the system works at all.
#pragma once

#include "sim/program/system/system.h"
#include "sim/run/node_kind.h"

namespace quorate::sim::program {

// Throws BadInput unless a write is confirmed and the client behaves, or CannotRun if the simulator
// may be at fault. Any other violation is left for the sweep to report.
void make_trial_run(const NodeKind& kind, const System& system, const Scenario& calm);

inline constexpr std::string_view kTrialOfValues = "a trial of large values";  // as Scenario::file

// The length up to which values are safe, from runs of `calm` with much longer ones: a program that
// was never meant for large values is not to be blamed for them. At most kLargeValueBytes.
std::int64_t longest_safe_value(const NodeKind& kind, Scenario calm);

}  // namespace quorate::sim::program
