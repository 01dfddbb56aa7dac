// The result of a run and its events, on their way from a worker (packing.h).
#pragma once

#include "sim/harness/run/run_result.h"
#include "sim/support/workers/packing.h"
#include "sim/support/workers/workers.h"

namespace quorate::sim {

void members(Packing& each, RunEvent& of);
void members(Packing& each, RunResult& of);
void members(Packing& each, RunOptions& of);  // the receiver must set on_event and is_abandoned

// Of a job whose answer is a packed RunResult. Its death, or a complaint in its output, is a
// violation of always_alive; a run that was only too slow is not judged.
RunResult result_of(const JobResult& job);
// Nodes that have memory of their own can only crash themselves: their worker is the simulator.
RunResult result_or_no_verdict(const JobResult& job);

}  // namespace quorate::sim
