// The run without faults that comes before a sweep, and shows whether the system works at all.
#pragma once

#include "sim/harness/run/node_kind.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Throws BadInput unless a write is confirmed and the client behaves, or CannotRun if the simulator
// may be at fault. Any other violation is left for the sweep to report. Returns the warnings.
reports::Observations make_trial_run(const NodeKind& kind, const System& system,
                                     const Scenario& calm);

inline constexpr std::string_view kTrialOfValues = "a trial of large values";  // as Scenario::file

struct ValueSizes {
  std::int64_t longest = 16;  // the longest value that swarms may draw; at most kLargeValueBytes
  std::optional<std::int64_t> crashing = {};  // a size that has crashed a program
  std::optional<std::int64_t> mangled = {};   // a size that was not refused, but read wrongly
  bool have_verdicts = true;                  // false: a trial has met a limit, or was interrupted
};

// Finds the usable sizes by running `calm` with much longer values. A program that was never meant
// for those may refuse or mangle them, which is not a violation. But a crash is a bug, not a limit.
ValueSizes try_value_sizes(const NodeKind& kind, Scenario calm);

}  // namespace quorate::sim::program
