// This machine's clock, for budgets and reports. Nothing within a run may depend on it.
#pragma once

#include <chrono>
#include <cstdint>

namespace quorate::sim {

inline std::int64_t wall_us() {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::microseconds>(now).count();
}

}  // namespace quorate::sim
