// Says where a thread was held, and what the others did meanwhile, by the user's own lines.
#pragma once

#include "reports/model/needed_hold.h"
#include "sim/harness/spec/holds.h"
#include "sim/harness/world/seen_threads.h"

namespace quorate::sim {

// `listed`: that hold in its scenario.
reports::NeededHold in_users_words(const HeldThread& held, const Hold& listed);

}  // namespace quorate::sim
