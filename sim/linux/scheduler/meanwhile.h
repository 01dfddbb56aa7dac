// Records what other threads do while a fault pauses one thread, for Kernel::named_holds.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Returns a record of `thread` that has no stacks yet.
SeenThread seen_thread(const Process& process, const Thread& thread);

// Records that `thread` has reached a system call.
void note_meanwhile(Kernel& kernel, const Machine& machine, const Thread& thread);
// Records that a sleep or timeout of `thread` has expired after `length`.
void note_end_of_sleep(Kernel& kernel, const Machine& machine, const Thread& thread,
                       Duration length);

}  // namespace quorate::sim::program
