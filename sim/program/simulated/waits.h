// The report of a hang: for each stuck thread of the nodes the call in which it waits, since when,
// what for, and its stack; and the connections, threads and processes that nobody attends to any
// more.
#pragma once

#include "sim/harness/run/failure_details.h"
#include "sim/program/output/observed_output.h"
#include "sim/program/simulated/simulated_machines.h"

namespace quorate::sim::program {

// Sets FailureDetails::waits, and the focus if a wait is suspicious. `named` are the nodes that
// the check names. It ends or stops the programs (runtime_dumps.h), so the run must be over.
void add_waits(SimulatedMachines& machines, const ObservedOutput& output, NodeSet named,
               FailureDetails& to);
// For a machine that is alone: all its threads.
void add_waits(Kernel& kernel, Machine& machine, FailureDetails& to);

}  // namespace quorate::sim::program
