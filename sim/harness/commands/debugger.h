// `replay --gdb`: a run under gdb, stopped in a node's own code at the turn of one event.
//
// The command replaces itself by gdb, which starts the same command line again. That process makes
// the run in itself, and before the turn hands gdb the breakpoints of the kind of node. The
// commands `earlier` and `later` start it once more, for another turn.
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
