// What a cluster can tell about the cause of a violation, beyond the events of the run.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/clue.h"
#include "sim/endings/code_address.h"

namespace quorate::sim {

struct FailureDetails {
  using Stack = std::vector<CodeAddress>;  // the innermost frame first

  struct Wait {
    reports::Clue clue;
    Stack stack = {};
  };

  // One of the last kMostHolds that a fault lists.
  struct Held {
    reports::Clue clue;  // "postgres [107] held for 3.000 ms after kill()"
    Stack stack;
    std::uint32_t fault = 0, nth = 0;
    std::uint32_t machine = 0;
    Time until;  // by that machine's kernel
    std::map<std::string, std::vector<std::string>> calls_of_others = {};  // by thread
  };
  static constexpr std::size_t kMostHolds = 3;

  Stack crash_stack;
  std::vector<Held> holds;
  std::vector<Wait> waits;                         // of the threads of a cluster that hangs
  std::vector<reports::Clue> trail;                // of RunOptions::followed_value
  std::optional<std::vector<std::string>> output;  // lines that take the place of the story
  std::uint64_t focus = 0;  // the event at which things went wrong; 0: it is not known
};

}  // namespace quorate::sim
