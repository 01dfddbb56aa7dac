// The choice of the steps that show a whole short run on one slide.
//
// Faults, restarts, elections and answers are always drawn. The other steps form episodes: all
// that follows from one request, or from one timer. The outcome of an election gets room first. An
// episode is drawn with its main steps if there is room, and a request with its details if there is
// more. Of a request that repeats an earlier one, only the answer is drawn.
#pragma once

#include <cstdint>
#include <optional>
#include <set>

#include "reports/page/page.h"
#include "reports/page/step_choice.h"
#include "reports/page/steps.h"

namespace quorate::reports {

// Returns nothing if the run has too many faults and answers.
std::optional<std::set<std::uint64_t>> steps_of_outline(const Page& page, const RunSteps& steps,
                                                        const StepsFit& fits);

}  // namespace quorate::reports
