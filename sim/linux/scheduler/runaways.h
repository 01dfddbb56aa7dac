// Ends a run in which a thread spins or loops, without a verdict.
//
// Computing takes no simulated time, so no timeout of the run would ever expire. Each CannotRun
// from here names the machine and the program, and has the stack of the thread.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Call it for a thread that makes no more system calls, and whose loop no other thread will end.
[[noreturn]] void throw_spins(const Machine& machine, const Process& process, const Thread& thread);

// Call it for the thread whose system call exceeded MachineSettings::most_calls.
[[noreturn]] void throw_too_many_calls(const Kernel& kernel, const Machine& machine,
                                       const Thread& last);

// Counts real processor time that the thread has used, and throws if that is too much for the
// thread or its machine. This catches a loop whose calls are too rare for the other two limits.
void charge_processor_time(const Kernel& kernel, Machine& machine, Thread& thread, std::int64_t us);

// Returns FILE+OFFSET of the thread's instruction, which addr2line takes if code is at the same
// offset in the file as in memory.
std::string place_of(const FileSystem& disk, const Process& process, const Thread& thread);

}  // namespace quorate::sim::program
