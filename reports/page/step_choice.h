// The choice of the steps that a diagram draws, if it has no room for all.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>

#include "reports/page/page.h"
#include "reports/page/steps.h"

namespace quorate::reports {

// Returns the steps that explain a failure: the needed faults, and the rows of the ShortStory with
// their messages. A short run is returned whole.
std::set<std::uint64_t> steps_of_story(const Page& page, const RunSteps& steps);

// Returns about ten screens of steps: those of the story, the faults and changes of leader, and
// then the steps that lead up to the violation. For a run that has passed, returns the first steps.
std::set<std::uint64_t> steps_in_detail(const Page& page, const RunSteps& steps);

}  // namespace quorate::reports
