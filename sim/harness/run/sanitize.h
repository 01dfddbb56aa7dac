// Cleans up text from the nodes. Every result and event of a run passes through here.
//
// Invalid UTF-8 bytes become '?', and secrets are hidden. Control characters are kept, since each
// output format escapes them in its own way. The names of checks, probes, sites, roles and
// functions are unchanged, since users and scenarios refer to them. So is the history, whose values
// `quorate check` compares.
#pragma once

#include "sim/harness/run/run_result.h"
#include "sim/support/text/secrets.h"

namespace quorate::sim {

// Leaves RunResult::events alone, as each event is sanitized when it is recorded.
RunResult sanitized(RunResult result, const Secrets& secrets);

RunEvent sanitized(RunEvent event, const Secrets& secrets);

}  // namespace quorate::sim
