// The one place at which the nodes' text enters results: every result and event of a run passes it.
//
// Afterwards the text is valid UTF-8, with a '?' for each other byte, and has no secret. Control
// characters stay, since each format escapes them in its own way. Names by which a user or a
// scenario refers to something stay, too: those of checks, probes, sites, roles and functions. So
// does the history, whose values `quorate check` compares.
#pragma once

#include "sim/harness/run/run_result.h"
#include "sim/support/text/secrets.h"

namespace quorate::sim {

// Leaves RunResult::events alone, as each event is sanitized when it is recorded.
RunResult sanitized(RunResult result, const Secrets& secrets);

RunEvent sanitized(RunEvent event, const Secrets& secrets);

}  // namespace quorate::sim
