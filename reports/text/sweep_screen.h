// The short report of a sweep: a screen for a failure, and a few lines for a pass.
#pragma once

#include <string>

#include "reports/model/summary.h"
#include "reports/text/text_report.h"

namespace quorate::reports {

std::string sweep_screen(const SweepResult& sweep, const Summary& summary,
                         const TextOptions& options);

}  // namespace quorate::reports
