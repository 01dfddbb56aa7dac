// Functions of the C library's that this program has under its own names.
#pragma once

#include <dlfcn.h>

#include "sim/guest/simulated_system.h"

namespace quorate::sim {

inline bool in_turn() { return simulated_system.dice != nullptr; }

// The next function of that name: the C library's, or a sanitizer's, which calls that.
template <class Function>
Function* next(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

// Ends the process if it is a replica's turn. `why` is a literal: "called ...".
void refuse(const char* why);

}  // namespace quorate::sim
