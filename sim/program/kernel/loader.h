// What execve() does: gives a process a new address space with a program in it.
//
// Nothing is left to chance: the addresses are fixed, the kernel's random bytes are constants, and
// there is no vDSO, so that a look at the clock is a system call.
#pragma once

#include <string>
#include <vector>

#include "sim/program/kernel/kernel.h"

namespace quorate::sim::program {

struct Command {
  std::string path;  // of an x86-64 ELF file, or of a script that begins with #!
  std::vector<std::string> words;
  std::vector<std::string> environment;
};

// Sets the thread's registers. Throws CallFails before it has changed anything.
void load(Kernel& kernel, Machine& machine, Process& process, Thread& thread, Command command);

// The window that the machine's next program gets. Window 0 is only for helper processes: it is
// for a machine that has no other left, and for clients with fixed addresses.
Window free_window(const Machine& machine);

// A mapping of a file that is not shared: its bytes from `offset` on.
void map_privately(Space& space, const FileSystem& disk, FileRef file, std::uint64_t offset,
                   Address at, std::uint64_t size, int protection);

}  // namespace quorate::sim::program
