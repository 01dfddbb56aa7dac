// The page of a sweep: its verdict, its warnings, its failures, and what it has covered. It is one
// HTML file without any script.
#pragma once

#include <iosfwd>
#include <set>
#include <string>

#include "reports/model/sweep_result.h"
#include "sim/support/text/shell_command.h"

namespace quorate::reports {

// `neighbours` are the names of the files in the index's folder. A failure links to its page only
// if that page is among them, so the folder can be moved as a whole. `system` holds the options
// that select the system under test, if the command had any.
void write_index(std::ostream& out, const SweepResult& sweep, const ShellCommand& system,
                 const std::set<std::string>& neighbours);

}  // namespace quorate::reports
