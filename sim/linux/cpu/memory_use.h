// Measures how much real memory address spaces take. Pages that were never touched take none.
#pragma once

#include <cstdint>
#include <ctime>
#include <span>
#include <string>

namespace quorate::sim::program {

class Space;

class MemoryUse {
 public:
  // Returns whether it is time to call exceeds() again, which happens several times per real
  // second. This test costs a few nanoseconds.
  static bool is_due() { return now_ms() >= due_at_ms_; }
  // Returns whether `spaces` together use more than `bytes`. A shared page is divided equally among
  // the processes that share it.
  static bool exceeds(std::span<const Space* const> spaces, std::uint64_t bytes);
  // Returns what the process with that folder in /proc uses, with shared pages divided in that way.
  static std::uint64_t proportional_bytes(const std::string& folder);

 private:
  static std::int64_t now_ms() {
    timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
  }

  static inline std::int64_t due_at_ms_ = 0;
};

}  // namespace quorate::sim::program
