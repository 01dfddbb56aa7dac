// Runs a program's thread on the real processor, in this process, up to its next system call.
//
// No call of the thread reaches the real kernel: Syscall User Dispatch turns it into a signal. The
// same goes for faults, for reads of the time-stamp counter, and for calls of the vsyscall page.
#pragma once

#include <string>

#include "sim/linux/cpu/registers.h"

namespace quorate::sim::program {

// Returns a sentence that says what this kernel or processor lacks to run programs, or "".
std::string missing_mechanism();

// Takes over this process's signal handlers permanently. Required before run_thread(), and again
// after a fork. The process must have a single thread. Throws CannotRun.
void claim_processor();

inline constexpr int kTicksPerSecond = 100;  // ticks measure processor time
inline constexpr int kOneInstruction = 0;

// Runs the thread until it stops. It is interrupted after `ticks` ticks, or after one instruction
// if `ticks` is kOneInstruction.
Stop run_thread(Registers& registers, ClockReadings& clock, int ticks);

// Returns the entry point for patched calls. A thread that jumps there, with its return address in
// rcx, stops as if it had executed `syscall`.
Address call_entry();

// Makes a system call to the real kernel. Returns the result or -errno.
long real_call(long number, long a = 0, long b = 0, long c = 0, long d = 0, long e = 0, long f = 0);

}  // namespace quorate::sim::program
