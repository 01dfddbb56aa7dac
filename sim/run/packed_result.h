// The result of a run and its events, on their way from a worker (packing.h).
#pragma once

#include "sim/run/packing.h"
#include "sim/run/run_result.h"
#include "sim/run/workers.h"

namespace quorate::sim {

void members(Packing& each, RunEvent& of);
void members(Packing& each, RunResult& of);

// Of a job whose answer is a packed RunResult. Its death, or a complaint in its output, is a
// violation of always_alive; a run that was only too slow is not judged.
RunResult result_of(const JobResult& job);

}  // namespace quorate::sim
