// The result of a run of quorate's own nodes (NodeKind::is_trusted()) whose worker has died.
#pragma once

#include "sim/harness/run/runs.h"

namespace quorate::sim {

// A crash or an endless loop in a node's turn is the run's violation, with the stack of that turn.
// Other deaths say nothing about the nodes, and throw an exception that names the run: BadInput if
// the run is too large for the machine's memory, and otherwise std::runtime_error.
RunResult result_of_own_death(const Death& death, const RunOrder& run);

}  // namespace quorate::sim
