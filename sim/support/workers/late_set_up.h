// The set-up that a worker makes only when a run first needs it, such as a checkpoint of Python.
#pragma once

#include <cstdint>

namespace quorate::sim {

// The processor time that the present run has spent on it. A new worker would spend it again.
inline std::int64_t& late_set_up_us() {
  static std::int64_t us = 0;
  return us;
}

}  // namespace quorate::sim
