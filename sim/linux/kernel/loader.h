// What execve() does: gives a process a new address space with a program in it.
//
// Nothing is left to chance: the addresses are fixed, and the random bytes come from the seed.
#pragma once

#include <string>
#include <vector>

#include "sim/linux/interface/container.h"
#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// The limit for a command's arguments and environment, including their pointers.
inline constexpr std::size_t kMostArgumentBytes = Window::kStackSize / 4;

struct Command {
  std::string path;  // of an x86-64 ELF file, or of a script that begins with #!
  std::vector<std::string> words;
  std::vector<std::string> environment;
  bool is_unique = false;  // no other start has these words, so a snapshot would be useless
  // The machine's container; set for a command's first process.
  const Container* container = nullptr;
  bool keeps_input_open = false;  // a read of its standard input waits, as at a terminal
  bool is_restart = false;        // it begins a later life of its node
};

// Loads the program, and sets the thread's registers. If it throws CallFails, nothing has changed.
void load(Kernel& kernel, Machine& machine, Process& process, Thread& thread, Command command);

// Returns the files that load() would read with `directory` as the working directory: scripts, the
// program and its dynamic linker. Throws CallFails.
std::vector<FileRef> files_to_load(const Machine& machine, FileRef directory, Command command);

// Adds the start of a process, by exec, by fork or from an image, to Kernel::work_of_starts.
void charge_start(Kernel& kernel, const Process& process);

// Draws the 16 bytes to which AT_RANDOM points.
void draw_random_bytes(Kernel& kernel, Machine& machine, const Space& space);

// Returns the address windows that the machine's next program can get; load() takes the first. If
// none is free, returns window 0, which is only for helper processes.
std::vector<unsigned> free_windows(const Kernel& kernel, const Machine& machine);

// Maps `size` bytes of the file, from `offset` on, at `at`, as MAP_PRIVATE does.
void map_privately(Space& space, const FileSystem& disk, FileRef file, std::uint64_t offset,
                   Address at, std::uint64_t size, int protection);

// Returns the costs of all programs that this process has loaded. No entry may be removed.
ProgramCosts& program_costs();

}  // namespace quorate::sim::program
