// One run of a system with real processes, from empty disks to its verdict.
//
// If a different node leads after the warm-up than in the simulation, the warm-up is repeated, with
// a head start for the simulated leader.
#pragma once

#include "sim/harness/run/run_result.h"
#include "sim/program/program_kind.h"
#include "sim/program/real/call_pacer.h"

namespace quorate::sim::program {

struct RealRun {
  RunResult result;
  real::Course course = {};
  real::Rack::Logs logs = {};
  std::optional<RecordedRun> recorded =
      {};                   // see RealMachines::recorded(); unset if it was cut off
  bool has_started = true;  // false: this machine lacks something, or the warm-up has failed
};

// A run has no verdict if it can't start, is interrupted, or takes longer than `limit`.
RealRun make_real_run(const ProgramKind& kind, RealPlan plan, Duration limit,
                      const std::atomic<bool>* interrupted);

}  // namespace quorate::sim::program
