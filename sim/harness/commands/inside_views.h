// The options of `replay` that show the nodes' own output: --exec and --logs.
#pragma once

#include <string>

#include "sim/harness/explain/inspection.h"
#include "sim/harness/run/trace.h"

namespace quorate::cli {

// Prints each node's output below a heading. For a single node the heading goes to standard error,
// so that the output can be piped. Returns the exit code: 1 unless the command has succeeded on
// every node.
int print_inspection(const sim::Inspection& inspection, const sim::Scenario& scenario);

// Makes the run, and writes NAME.log into the existing `folder` for each node, and for each client
// that prints. On failure, prints an error and returns false.
bool write_logs(const sim::InspectedRun& run, const sim::TimeWindow& window,
                const std::string& folder);

}  // namespace quorate::cli
