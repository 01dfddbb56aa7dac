// What execve() does: gives a process a new address space with a program in it.
//
// Nothing is left to chance: the addresses are fixed, and the random bytes come from the seed.
#pragma once

#include <string>
#include <vector>

#include "sim/linux/interface/container.h"
#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Of the words and variables of a command, with their pointers: a quarter of the stack.
inline constexpr std::size_t kMostArgumentBytes = Window::kStackSize / 4;

struct Command {
  std::string path;  // of an x86-64 ELF file, or of a script that begins with #!
  std::vector<std::string> words;
  std::vector<std::string> environment;
  bool is_unique = false;                // no other start has these words, so it is worth no image
  const Container* container = nullptr;  // of its machine, for the first process of a command
};

// Sets the thread's registers. Throws CallFails before it has changed anything.
void load(Kernel& kernel, Machine& machine, Process& process, Thread& thread, Command command);

// What load() reads in that working folder: scripts, the program and its linker. Throws CallFails.
std::vector<FileRef> files_to_load(const Machine& machine, FileRef directory, Command command);

// Those of AT_RANDOM.
void draw_random_bytes(Kernel& kernel, Machine& machine, const Space& space);

// The windows that the machine's next program can get; load() takes the first. If there is no
// other, that is window 0, which is only for helper processes.
std::vector<unsigned> free_windows(const Kernel& kernel, const Machine& machine);

// A mapping of a file that is not shared: its bytes from `offset` on.
void map_privately(Space& space, const FileSystem& disk, FileRef file, std::uint64_t offset,
                   Address at, std::uint64_t size, int protection);

// Of all programs that this process has loaded. No entry may be removed.
ProgramCosts& program_costs();

}  // namespace quorate::sim::program
