// The choice of the steps that a diagram draws, if it has no room for all.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>

#include "reports/page/page.h"
#include "reports/page/steps.h"

namespace quorate::reports {

// Both are as high as a slide. A slide is wider than the room beside the page's panel on a laptop.
enum class Room : std::uint8_t { laptop, slide };
// Returns whether the diagram of these steps fits.
using StepsFit = std::function<bool(const std::set<std::uint64_t>&, Room)>;

// Returns the steps that explain a failure: the needed faults, the rows of the ShortStory with
// their messages, and as far as they fit, the messages that led to those, and their lost copies. A
// short run is returned whole.
std::set<std::uint64_t> steps_of_story(const Page& page, const RunSteps& steps,
                                       const StepsFit& fits);

// Returns about ten screens of steps: those of the story, the faults and changes of leader, and
// then the steps that lead up to the violation. For a run that has passed, returns the first steps.
std::set<std::uint64_t> steps_in_detail(const Page& page, const RunSteps& steps);

}  // namespace quorate::reports
