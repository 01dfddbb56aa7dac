// Lets a long hold stop only one thread of Python, although that thread has the interpreter's lock.
//
// Otherwise the hold would stop them all, and none could overtake the held one. So once another
// thread asks for the lock, the held one may hand it over, and gets the rest of its hold when it
// wakes from doing so. Linux can schedule it in just that way.
#pragma once

#include "sim/linux/scheduler/long_hold.h"

namespace quorate::sim::program {

// Call it whenever `thread` finishes a system call in which it has waited.
void pass_on_interpreter_lock(Machine& machine, const Process& process, Thread& thread,
                              const FinishedCall& call, Time now);

}  // namespace quorate::sim::program
