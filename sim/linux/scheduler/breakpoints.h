// The commands that make gdb stop in a machine's programs, although gdb did not load them.
#pragma once

#include <string>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Returns gdb commands for Cluster::breakpoints(). They make gdb stop where the next thread
// resumes, step out of libc, and stop at a crash. Processes in helpers are left out. Requires that
// calls are not patched.
std::string breakpoints_in(const Machine& machine);

// Returns whether the machine has running processes, and all of them live in helper processes
// (cpu/real_memory.h).
bool is_hidden_from_gdb(const Machine& machine);

// Called just before a thread resumes. gdb stops here, and only then sets its breakpoint at
// `resumes_at`: a switch point (cpu/space.h) could overwrite a breakpoint that was set earlier.
extern "C" void quorate_thread_is_next(Address resumes_at);

}  // namespace quorate::sim::program
