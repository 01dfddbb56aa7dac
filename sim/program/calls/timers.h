// What happens to a process without a call, for the scheduler. Each returns when it is next due.
#pragma once

#include "sim/program/kernel/kernel.h"

namespace quorate::sim::program {

// Completes the asynchronous requests that are due.
Time finish_due_aio(Kernel& kernel, Machine& machine, Process& process);
// Sends the signals of its timers that are due.
Time fire_due_timers(Kernel& kernel, Machine& machine, Process& process);

}  // namespace quorate::sim::program
