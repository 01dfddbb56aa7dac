// Tells the threads and the code of a language's runtime from those of the user's program.
#pragma once

#include "sim/linux/kernel/process.h"

namespace quorate::sim::program {

// The runtime's own threads collect garbage, compile and watch, and run none of the user's code.
// Some have a name that says so. The others are known by their stack, once they have waited.
bool has_runtime_name(const Thread& thread);
bool has_runtime_stack(const Process& process, const Thread& thread);

// Returns the thread's stack without the frames of an interpreter or a virtual machine, which say
// nothing about the program that it runs.
std::vector<CodeAddress> stack_without_interpreter(const Process& process, const Thread& thread);

// The names of the first frames that are the program's own, not of a runtime or standard library.
std::vector<std::string> own_callers(const Process& process, const Thread& thread,
                                     std::size_t most);

}  // namespace quorate::sim::program
