// What became of one test in a run of all tests of its program together.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::reports {

struct RunTogether {
  // Of several runs, the last of these counts. `unknown` is also the state of a failed test.
  enum class State : std::uint8_t { unknown, skipped, passed };

  State state = State::unknown;
  std::string skip_reason = {};
  bool is_concurrent = false;  // it has used a thread, a process, a timer or a socket
};

}  // namespace quorate::reports
