// The end of each report of a sweep: its warnings, why it does not pass, and the last line.
#pragma once

#include <string>

#include "reports/model/summary.h"
#include "reports/text/text_report.h"

namespace quorate::reports {

// Returns "warning[NAME]: text" for each warning, with its advice and command. Without
// `options.details`, lines are wrapped, and only the first few warnings of each name are listed.
std::string warnings_text(const Summary& summary, const TextOptions& options);

// Returns a paragraph for each Objection, except for an interrupt, which the last line states.
std::string objections_text(const Summary& summary, const TextOptions& options);

std::string last_line_of(const Summary& summary, const TextOptions& options);

}  // namespace quorate::reports
