// Serializes a run's options, result and events for a worker process (packing.h).
#pragma once

#include "sim/harness/run/run_result.h"
#include "sim/support/workers/packing.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim {

void members(Packing& each, RunEvent& of);
void members(Packing& each, RunResult& of);
void members(Packing& each, RunOptions& of);  // the receiver must set on_event and is_abandoned

// Unpacks the RunResult in a job's answer. If the worker died, or a sanitizer or test framework
// reported an error in it, that violates always_alive. A run that was only too slow has no verdict.
RunResult result_of(const JobResult& job);
// Like result_of(), but the run has no verdict if the worker died. For nodes that are separate
// programs: their crashes do not kill the worker, so its death is a failure of the simulator.
RunResult result_or_no_verdict(const JobResult& job);

}  // namespace quorate::sim
