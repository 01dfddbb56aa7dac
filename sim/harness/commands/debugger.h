// `replay --gdb`: runs under gdb, and stops in a node's code as it handles one event (a turn).
//
// The command execs gdb, which starts the same command line again. That process makes the run
// without workers, and passes Cluster::breakpoints() to gdb just before the turn. The gdb commands
// `earlier` and `later` restart it for a different turn.
#pragma once

#include <cstdint>

#include "sim/harness/run/node_kind.h"

namespace quorate::cli {

// Runs under gdb up to the turn of `event`; 0 means the event at which the violation's story opens,
// or the nearest turn of a node that the check names.
// Returns only in the process under gdb, with the exit code. Throws BadInput.
int debug(const sim::NodeKind& kind, const sim::Scenario& scenario, std::uint64_t seed,
          std::uint64_t event, bool goes_on);

}  // namespace quorate::cli
