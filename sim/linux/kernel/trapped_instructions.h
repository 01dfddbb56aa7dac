// The instructions that the simulator emulates. RDTSC, RDRAND and RDSEED are nondeterministic, and
// CPUID, XGETBV and RDPID reveal the real processor. With PAUSE, a thread waits for another without
// a system call.
//
// Every processor can trap RDTSC, and many can trap CPUID. The others, and CPUID too, are found in
// a file when it is mapped, and their opcode is replaced by kTrap. They are looked for only in the
// functions that the file lists (functions.h), and not in code that a program writes itself.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

inline constexpr std::string_view kPause = "\xf3\x90";

// Returns the opcodes that kTrap replaces, by offset. Empty unless the file is an ELF file.
const Opcodes& replaced_instructions_in(const InstalledFile& file);

// Returns the opcode that kTrap has replaced at the address `trap`, or an empty string.
std::string_view replaced_opcode(const Space& space, Address trap);

// If the thread has faulted at one of these instructions, emulates it and returns true.
bool emulate_instruction(Kernel& kernel, Machine& machine, Thread& thread, const Stop& fault);

}  // namespace quorate::sim::program
