// Ends a write between two pages, as a kill does: Linux looks for a fatal signal before each page.
//
// On Linux 7.3, a process that wrote in a loop was killed 300 times. On tmpfs that cut 123 appends
// of 6,000 bytes, and 207 overwrites of 64 KiB. On ext4 it cut 124 of those appends, but none of
// the overwrites, probably because that kernel caches such a range in one piece.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Undoes the later pages of Machine::last_write, if no program has run since. Returns a line for
// the trace, or an empty string if there is no such write.
std::string tear_last_write(const Kernel& kernel, Machine& machine, std::uint64_t noise);

}  // namespace quorate::sim::program
