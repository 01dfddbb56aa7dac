// Wraps a script's steps in the code that sets up its namespaces, files and shell functions.
#pragma once

#include "reports/text/bug_report.h"
#include "sim/program/reproduce/script_steps.h"

namespace quorate::sim::program {

// Returns a Script with `text`, `needs_root`, `has_control` and `packages` set.
reports::Script framed(const PlainRun& run, const ScriptSteps& steps);

}  // namespace quorate::sim::program
