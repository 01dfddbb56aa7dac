// Ends a write between two pages, as a kill does: Linux looks for a fatal signal before each page.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Undoes the later pages of Machine::last_write, if no program has run since. Returns a line for
// the trace, or an empty string if there is no such write.
std::string tear_last_write(const Kernel& kernel, Machine& machine, std::uint64_t noise);

}  // namespace quorate::sim::program
