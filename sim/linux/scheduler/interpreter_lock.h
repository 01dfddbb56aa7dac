// Lets a long hold (long_hold.h) pause a single Python thread, even if that thread owns the GIL.
//
// Otherwise the hold would stop all threads, and none could overtake the paused one. So once
// another thread asks for the GIL, the paused thread runs to hand it over, and serves the rest of
// its hold when it next wakes. Linux can produce the same schedule.
#pragma once

#include "sim/linux/scheduler/long_hold.h"

namespace quorate::sim::program {

// Call it whenever `thread` finishes a system call in which it has waited.
void pass_on_interpreter_lock(Machine& machine, const Process& process, Thread& thread,
                              const FinishedCall& call, Time now);

}  // namespace quorate::sim::program
