// Walks the stack of a program's thread, by the call frame information in .eh_frame.
//
// The unwinder of libgcc can't do it: the code belongs to another dynamic linker, and may be in
// another process.
#pragma once

#include <vector>

#include "sim/check/code_address.h"
#include "sim/program/kernel/process.h"

namespace quorate::sim::program {

// The innermost frame first, as far as the stack can be followed. Within a signal's handler it
// begins at the interrupted code: a handler that ends its process only passes a crash on.
std::vector<CodeAddress> stack_of(const Process& process, const Thread& thread);

}  // namespace quorate::sim::program
