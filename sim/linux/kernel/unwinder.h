// Walks the stack of a program's thread, by the call frame information in .eh_frame, or by Go's
// table.
//
// The unwinder of libgcc can't do it: the code belongs to another dynamic linker, and may be in
// another process.
#pragma once

#include "sim/linux/kernel/process.h"

namespace quorate::sim::program {

// Returns the thread's stack, as far as it can be unwound. Within the handler of a crash, the stack
// begins at the code that crashed first: a handler that ends its process, or crashes itself, is not
// the cause. Go frames have their source path and line. A call that Go has inlined is a frame with
// the address of its caller, and without a file.
Stack stack_of(const Process& process, const Thread& thread, std::size_t most_frames = 48);

// Returns how far the file that is mapped at `at` is from the addresses for which it was linked.
// Throws CallFails.
Address load_bias_at(const Space& space, Address at);

}  // namespace quorate::sim::program
