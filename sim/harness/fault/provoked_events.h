// Lets the random faults of a plan wait for events that will really come.
//
// A recovery, a start, an election, an action or a fault is the result of another fault. If the
// times of both are drawn apart, most faults begin to wait when their last chance has passed.
#pragma once

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Moves each fault that waits for such an event to just before the event's last cause, unless it is
// already earlier. If the plan has no cause at all, a fault that waits for a chain of events skips
// the first one, and any other fault waits for a message instead. The scenario key
// `provokes_events` asks for this, and the swarms of programs set it.
void provoke_events(Plan& plan);

}  // namespace quorate::sim
