// Describes where a thread was held, and what other threads did meanwhile, in the user's own code.
#pragma once

#include "reports/model/needed_hold.h"
#include "sim/harness/spec/holds.h"
#include "sim/harness/world/seen_threads.h"

namespace quorate::sim {

// `listed` is the hold's entry in the scenario.
reports::NeededHold in_users_words(const HeldThread& held, const Hold& listed);

}  // namespace quorate::sim
