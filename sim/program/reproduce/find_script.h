// Generates variants of a bash script for a failure, and runs them until one reproduces it.
//
// quorate tries several scripts for up to two minutes. It keeps the simplest one that shows the
// failure, and that passes three times without the faults (`--tries`).
//
// In these cases quorate writes no script, and the report says why:
// - if the failure needs several nodes, or programs in images;
// - if it needs two requests at once, a held thread, or a fault other than a kill, a stop, a power
//   loss or an error of the disk;
// - if it is the crash of a child process, a failed assertion of Antithesis's SDK, a check that
//   hangs, a late or missing answer, or a scenario's `expect`, or needs an upgrade;
// - if `files` names a path in a folder that the machine lacks, such as `/app`;
// - if the script would contain a secret;
// - if none of the scripts worked. That happens if the path `/data` is hard-coded in the program,
//   or if the power loss must affect `/tmp`, or two folders such as `/data` and `/var/lib`, or
//   if the program lies in `/var/lib`, and makes files there that are outside its project.
#pragma once

#include "reports/text/bug_report.h"
#include "sim/program/reproduce/plain_run.h"

namespace quorate::sim::program {

// Returns a script that has shown the failure on the real kernel, and that passes without its
// faults, if it has any. If there is none, the result has no text, and `why_none` says why.
reports::Script find_script(const PlainRun& run, const ConfirmOptions& options);

}  // namespace quorate::sim::program
