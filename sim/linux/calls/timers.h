// The timers and asynchronous I/O of a process, which the scheduler drives between system calls.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// The next two functions return the time at which they must be called again.

// Completes the asynchronous requests that are due.
Time finish_due_aio(Kernel& kernel, Machine& machine, Process& process);
// Sends the signals of the process's timers that are due.
Time fire_due_timers(Kernel& kernel, Machine& machine, Process& process);

// Resumes the timers of processor time that were paused while the process was idle.
void wake_resting_timers(const Kernel& kernel, Machine& machine, Process& process);

}  // namespace quorate::sim::program
