// Adjusts a plan's random faults so that the events they wait for actually occur.
//
// A recovery, start, election, action or fault event results from another fault. If the two faults'
// times are drawn independently, the waiting one is usually armed after the last such event.
#pragma once

#include "sim/harness/fault/plan.h"

namespace quorate::sim {

// Moves each fault that waits for such an event to just before the event's last cause, unless it is
// already earlier. If the plan has no cause at all, a fault that waits for a chain of events skips
// the first one, and any other fault waits for a message instead. The scenario key
// `provokes_events` asks for this, and the swarms of programs set it.
void provoke_events(Plan& plan);

}  // namespace quorate::sim
