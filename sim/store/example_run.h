// Finds a run that shows a mistake, for a user who switched it on where it makes no difference.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "sim/spec/scenario.h"
#include "sim/store/mistakes/mistakes.h"

namespace quorate::sim {

// The command that plays the shortest of these scenarios, each with its own seed, in which a check
// catches the mistake; or else the first run of its swarm that does. Nothing where neither is found
// within some thousand runs.
std::optional<std::string> command_that_shows(const Mistake& mistake,
                                              std::span<const Scenario> scenarios);

}  // namespace quorate::sim
