// The result of a run and its events, on their way from a worker (packing.h).
#pragma once

#include "sim/harness/run/run_result.h"
#include "sim/support/workers/packing.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim {

void members(Packing& each, RunEvent& of);
void members(Packing& each, RunResult& of);
void members(Packing& each, RunOptions& of);  // the receiver must set on_event and is_abandoned

// Unpacks the RunResult in a job's answer. The worker's death, or a complaint in its output, is a
// violation of always_alive. A run that was only too slow has no verdict.
RunResult result_of(const JobResult& job);
// Like result_of(), but a death leaves the run without a verdict. For nodes with their own memory,
// whose crashes do not kill the worker: if it dies, the simulator has failed.
RunResult result_or_no_verdict(const JobResult& job);

}  // namespace quorate::sim
