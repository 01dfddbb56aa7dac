// Helpers for the functions with which a test program overrides those of the C library.
#pragma once

#include <dlfcn.h>

#include "sim/guest/simulated_system.h"

namespace quorate::sim {

inline bool in_turn() { return simulated_system.dice != nullptr; }

// Returns the overridden function `name`: the C library's, or a sanitizer's wrapper of it.
template <class Function>
Function* next(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

// Aborts the process if a replica's code is running, and otherwise does nothing. `why` must be a
// string literal that completes "a replica ...".
void refuse(const char* why);

}  // namespace quorate::sim
