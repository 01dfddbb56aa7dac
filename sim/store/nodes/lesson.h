// What a student should learn from each step of the store's protocol. The HTML report shows it
// beside the step.
#pragma once

#include <string>
#include <string_view>

#include "core/protocol/facts.h"

namespace quorate::sim {

// Returns an empty string if the fact is not part of the lesson or of the book chapter (see
// sim/docs/lesson.md). A lesson may describe just what a planted mistake omits, so in such a run it
// also quotes `mistake`, which is that mistake's sentence, and otherwise empty.
std::string lesson_of(FactKind kind, std::string_view mistake);

}  // namespace quorate::sim
