// Saves the stack when a replica throws, since it is unwound by the time the exception is caught.
#pragma once

#include <vector>

#include "sim/support/endings/code_address.h"

namespace quorate::sim {

// Returns the stack of the last exception that a replica's code threw. Empty if the program has its
// own unwinder, as with -static-libgcc.
std::vector<CodeAddress> stack_of_last_throw();

}  // namespace quorate::sim
