// The stack at which a replica has thrown, which is gone by the time the exception is caught.
#pragma once

#include <vector>

#include "sim/support/endings/code_address.h"

namespace quorate::sim {

// Returns the stack of the last exception that was thrown during a turn. Empty if the program has
// its own unwinder, as with -static-libgcc.
std::vector<CodeAddress> stack_of_last_throw();

}  // namespace quorate::sim
