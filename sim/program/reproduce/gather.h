// Gathers the contents of a bug report for the programs' maintainers.
#pragma once

#include "reports/text/bug_report.h"
#include "sim/program/reproduce/plain_run.h"
#include "sim/program/system/system_secrets.h"

namespace quorate::sim::program {

// Builds the report, and searches for a script that reproduces the failure. Requires that
// host::take_notes() was called before the system was read. The caller must still pass the report's
// text through Secrets::hidden_in().
reports::BugReport bug_report_on(const ProgramKind& kind, const PlainRun& run,
                                 const reports::Confirmation& real, const ConfirmOptions& options,
                                 const SystemSecrets& hidden);

}  // namespace quorate::sim::program
