// Lets the next thing of a kernel's agenda happen: a packet arrives, or a machine has a turn.
//
// In a turn the machine's threads run one at a time, and the seed may switch to another at any
// system call. Computing takes no time, and a call takes a microsecond. The turn ends when all
// threads wait, or the machine has run too far ahead of the others.
#pragma once

#include "sim/program/kernel/kernel.h"

namespace quorate::sim::program {

inline constexpr std::uint64_t kMostCalls = 20'000'000;  // of one run

// Requires that something is due. Returns the machine that has had a turn, or 0. Throws CannotRun.
Party step(Kernel& kernel);

// The CannotRun for a thread that has stopped with Stop::Kind::spins.
[[noreturn]] void throw_spins(const Machine& machine, const Process& process, const Thread& thread);

}  // namespace quorate::sim::program
