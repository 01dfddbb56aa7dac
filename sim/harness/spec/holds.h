// A hold suspends a thread for a while. The faults `stall` and `preemption` draw or list holds.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::sim {

inline constexpr std::int64_t kMostHolds = 10'000;  // per fault

// Over how many calls or instructions the drawn holds are spread.
enum class Sites { many, few, one };

// A value for Hold::call: a new thread or process is held before its first instruction.
inline constexpr std::string_view kThreadStart = "start";

// A suffix for a function's name in Hold::code. It means any one of the function's instructions,
// which the seed draws.
inline constexpr std::string_view kAnyInstruction = "+*";

// One hold of a thread. Either `call` or `code` is set.
struct Hold {
  static constexpr std::int64_t kLongestFunction = 900;

  std::int64_t wait_us = 0;  // from the beginning of its fault
  std::int64_t thread = 0;   // 0: any
  std::string call = {};
  std::string code = {};
  std::int64_t for_us = 0;
  std::int64_t count = 1;
  bool is_whole = false;      // all threads of the process are held
  std::string function = {};  // the function that contains `code`, if known; it affects no run
  friend bool operator==(const Hold&, const Hold&) = default;
};

// A hold that occurred in a run. Listing all such holds in their faults reproduces the run.
struct MadeHold {
  std::uint32_t fault = 0;  // the fault's index in the plan
  Hold hold;
};

}  // namespace quorate::sim
