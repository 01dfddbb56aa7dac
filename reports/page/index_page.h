// The page of a sweep: its verdict, its warnings, its failures, and what it has covered. It is one
// HTML file without any script.
#pragma once

#include <iosfwd>
#include <set>
#include <string>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

// `neighbours` are the names of the files in its folder. A failure links to its page only if that
// is among them, so the folder can be moved as a whole.
void write_index(std::ostream& out, const SweepResult& sweep,
                 const std::set<std::string>& neighbours);

}  // namespace quorate::reports
