// What a student should learn from each step of the store's protocol. The HTML report shows it
// beside the step.
#pragma once

#include <string_view>

#include "core/protocol/facts.h"

namespace quorate::sim {

// Returns an empty string if the fact is not part of the lesson or of the book chapter (see
// sim/docs/lesson.md).
std::string_view lesson_of(FactKind kind);

}  // namespace quorate::sim
