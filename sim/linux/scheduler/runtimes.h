// Tells the threads and the code of a language's runtime from those of the user's program.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// These return whether a thread belongs to the runtime: it collects garbage, compiles or monitors,
// and runs none of the user's code. Some such threads are recognised by name, and the others by
// their stack once they have blocked.
bool has_runtime_name(const Thread& thread);
bool has_runtime_stack(const Process& process, const Thread& thread);

// Returns whether the process runs a Go program whose table of functions can't be found or read.
bool lacks_go_table(const Machine& machine, const Process& process);

// Returns the thread's stack without the frames of an interpreter or a virtual machine, which say
// nothing about the program that it runs.
std::vector<CodeAddress> stack_without_interpreter(const Process& process, const Thread& thread);

// Returns the names of up to `most` innermost frames outside runtimes and standard libraries.
std::vector<std::string> own_callers(const Process& process, const Thread& thread,
                                     std::size_t most);

}  // namespace quorate::sim::program
