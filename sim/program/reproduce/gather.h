// Gathers all that a report for the programs' maintainers says.
#pragma once

#include "reports/text/bug_report.h"
#include "sim/program/reproduce/plain_run.h"
#include "sim/program/system/system_secrets.h"

namespace quorate::sim::program {

// Also looks for a script. Requires host::take_notes() since before the system was read. The
// report's text still needs Secrets::hidden_in().
reports::BugReport bug_report_on(const ProgramKind& kind, const PlainRun& run,
                                 const reports::Confirmation& real, const ConfirmOptions& options,
                                 const SystemSecrets& hidden);

}  // namespace quorate::sim::program
