// The instructions that give a program chance without a system call: RDTSC, RDRAND and RDSEED.
//
// The processor can trap the first. The other two are found in a file when it is mapped, and their
// opcode is replaced by that of UD2. libstdc++'s std::random_device uses them. They are looked for
// only in functions that have unwind tables, and not in code that a program writes itself.
#pragma once

#include <span>
#include <string_view>

#include "sim/program/kernel/kernel.h"

namespace quorate::sim::program {

inline constexpr std::string_view kRandomTrap = "\x0f\x0b";

// The offsets of those two bytes in an ELF file. Empty for any other file.
std::span<const std::uint64_t> random_instructions_in(const InstalledFile& file);

// If the thread has faulted at one of the three, carries it out and returns true.
bool emulate_instruction(Kernel& kernel, Machine& machine, Thread& thread, const Stop& fault);

}  // namespace quorate::sim::program
