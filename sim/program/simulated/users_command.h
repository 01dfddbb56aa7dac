// Runs the command of `replay --exec` in the machines of a run, as an action would run there.
#pragma once

#include <map>
#include <vector>

#include "sim/harness/run/machine_access.h"
#include "sim/program/simulated/simulated_machines.h"

namespace quorate::sim::program {

// Implements MachineAccess::run_command(), with a command for each node. `bed` is the testbed of
// the `machines`.
std::vector<CommandOutcome> run_users_command(SimulatedMachines& machines, Testbed& bed,
                                              const std::map<Party, SystemCommand>& commands,
                                              Time at);

}  // namespace quorate::sim::program
