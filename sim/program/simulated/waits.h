// The report of a hang. For each stuck thread of the nodes it shows the call in which the thread
// waits, since when, what for, and the stack. It also lists the connections, threads and processes
// that nobody attends to any more.
#pragma once

#include "sim/harness/run/failure_details.h"
#include "sim/program/output/observed_output.h"
#include "sim/program/simulated/simulated_machines.h"
#include "sim/program/simulated/wait_choice.h"

namespace quorate::sim::program {

// Sets FailureDetails::waits, and FailureDetails::focus if a wait is suspicious. `named` are the
// nodes that the failed check blames. This function kills or stops the programs (runtime_dumps.h),
// so the run must be over.
void add_waits(SimulatedMachines& machines, const ObservedOutput& output, NodeSet named,
               FailureDetails& to);

// These two are for a machine that is not part of a cluster. waits_on() returns the waits of all
// its threads, and may set FailureDetails::focus. add_waits() lists equal ones only once.
std::vector<SeenWait> waits_on(Kernel& kernel, Machine& machine, FailureDetails& to);
void add_waits(std::vector<SeenWait> seen, FailureDetails& to);

}  // namespace quorate::sim::program
