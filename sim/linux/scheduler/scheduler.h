// Runs the next event of a kernel's agenda: a packet arrives, or a machine has a turn.
//
// In a turn the machine's threads run one at a time. The seed may switch threads at any system
// call, at some readings of the clock, and where a fault pauses a thread (holds.h). Computing takes
// no time (but see computing.h), reading the clock takes a microsecond, and a system call takes
// Machine::call_time. The turn ends when all threads wait, or the machine has run too far ahead of
// the others.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Thrown when a thread is in a loop that counts its iterations (cpu/loops.h). The kernel can't be
// used any more. Repeat the run, with this loop in Kernel::counting_loops.
struct CountingLoop {
  std::uint64_t slice = 0;
  Address address = 0;
};

// Requires that something is due. Returns the machine that has had a turn, or 0. Throws CannotRun
// and CountingLoop.
Party step(Kernel& kernel);

}  // namespace quorate::sim::program
