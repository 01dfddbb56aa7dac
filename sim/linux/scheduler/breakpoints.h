// What gdb must be told to stop in the programs of one machine, which it has not loaded itself.
#pragma once

#include <string>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Returns gdb commands for Cluster::breakpoints(). They make gdb stop where the next thread
// resumes, step out of libc, and stop at a crash. Processes in helpers are left out. Requires that
// calls are not patched.
std::string breakpoints_in(const Machine& machine);

// Whether the machine has running processes, and all of them are in helpers (real_memory.h).
bool is_hidden_from_gdb(const Machine& machine);

// gdb waits here for a thread, and only then sets its breakpoint at `resumes_at`. An earlier one
// could be overwritten by a switch point.
extern "C" void quorate_thread_is_next(Address resumes_at);

}  // namespace quorate::sim::program
