// Notes what other threads do while one is held, for Kernel::named_holds.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Without any stack yet.
SeenThread seen_thread(const Process& process, const Thread& thread);

// The thread has run up to a call.
void note_meanwhile(Kernel& kernel, const Machine& machine, const Thread& thread);
// Its sleep or timeout of that length has run out.
void note_end_of_sleep(Kernel& kernel, const Machine& machine, const Thread& thread,
                       Duration length);

}  // namespace quorate::sim::program
