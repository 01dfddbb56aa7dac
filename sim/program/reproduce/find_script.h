// Generates variants of a bash script for a failure, and runs them until one reproduces it.
#pragma once

#include "reports/text/bug_report.h"
#include "sim/program/reproduce/plain_run.h"

namespace quorate::sim::program {

// Returns a script that has shown the failure on the real kernel, and that passes without its
// faults, if it has any. If there is none, the result has no text, and `why_none` says why.
reports::Script find_script(const PlainRun& run, const ConfirmOptions& options);

}  // namespace quorate::sim::program
