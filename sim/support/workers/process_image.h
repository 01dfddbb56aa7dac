// Makes many runs in one process, each from the same snapshot (*image*) of its memory.
//
// Code under test keeps things in statics, in thread_locals, and in heap memory that those own. So
// after each run all private writable memory is put back, the state of malloc included. Only pages
// that have been written are copied. That saves a fork for each run, which takes about 500 us.
#pragma once

#include <functional>

namespace quorate::sim {

// Calls `step` until it returns false, or until the image can't be put back: the step has left a
// mapping or a descriptor behind, or the process is too large to copy, as under a sanitizer. The
// caller then forks a new process for the next step.
//
// A step can keep results only in shared memory and files, since the stack frames of all callers
// are restored too. Requires a process with a single thread.
void repeat_from_same_image(const std::function<bool()>& step);

}  // namespace quorate::sim
