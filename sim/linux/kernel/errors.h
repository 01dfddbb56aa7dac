// The failure of a system call. It is thrown where it is detected, and caught by perform().
//
// EAGAIN is too frequent for an exception, so calls return it instead.
#pragma once

#include <cerrno>

namespace quorate::sim::program {

struct CallFails {
  int error;  // as in errno
};

[[noreturn]] inline void fail(int error) { throw CallFails{error}; }

inline void require(bool holds, int error) {
  if (!holds) fail(error);
}

}  // namespace quorate::sim::program
