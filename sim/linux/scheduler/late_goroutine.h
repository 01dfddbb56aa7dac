// Finds the goroutine that a hold makes late, if the held thread is within Go's scheduler.
//
// The stack of such a thread has none of the user's code. Either the thread has left a goroutine's
// stack to do something for it, such as to wake another one. Or it is about to run a goroutine,
// which then stays runnable while the hold lasts.
//
// These functions only read the program's memory, and find nothing in any other program.
#pragma once

#include "sim/harness/world/seen_threads.h"
#include "sim/linux/kernel/process.h"

namespace quorate::sim::program {

// Call it when the hold of `thread` begins.
LateGoroutine late_goroutine_of(const Process& process, const Thread& thread, Time now);

// Call it whenever another `thread` of that process makes a call during the hold. Of the user's
// goroutines, `late` then has the one that has been runnable for the longest time.
void look_at_goroutines(const Process& process, const Thread& thread, Time now,
                        LateGoroutine& late);

}  // namespace quorate::sim::program
