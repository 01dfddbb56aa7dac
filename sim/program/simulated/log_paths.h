// Finds the paths of `log_lines.files` that match no file, and so are probably misspelt.
#pragma once

#include "reports/model/observation.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Adds an observation for each declared path. Its count is 1 if the disk of any node to which the
// path applies has such a file, and otherwise 0.
void add_log_paths(const System& system, const Kernel& kernel, reports::Observations& to);

}  // namespace quorate::sim::program
