// What a cluster can tell about the cause of a violation, beyond the events of the run.
#pragma once

#include <quorate/units.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/model/clue.h"
#include "sim/support/endings/code_address.h"

namespace quorate::sim {

struct FailureDetails {
  using Stack = std::vector<CodeAddress>;  // the innermost frame first

  struct Wait {
    reports::Clue clue;
    Stack stack = {};
  };

  // A thread that is held, or that runs while another one is.
  struct SeenThread {
    std::string process;
    std::string name;  // empty: it has none
    int id = 0;
    bool is_main = false;  // of its process
    bool is_of_runtime = false;
    bool has_ended = false;
    // At its calls, in order. One that has not begun has the stack of its creator.
    std::vector<Stack> stacks = {};
    Duration slept = {};  // its longest sleep or timeout that has run out
    Stack stack_of_sleep = {};
  };

  // One of the last kMostHolds that a fault lists.
  struct Held {
    reports::Clue clue;  // "postgres [107] held for 3.000 ms after kill()"
    Stack stack;
    std::uint32_t fault = 0, nth = 0;
    std::uint32_t machine = 0;
    Time until;  // by that machine's kernel
    std::map<std::string, std::vector<std::string>> calls_of_others = {};  // by thread
    SeenThread thread = {};
    bool was_woken = false;  // in the call after which it is held
    std::vector<SeenThread> others = {};
  };
  static constexpr std::size_t kMostHolds = 3;

  std::vector<Held> holds;
  std::vector<Wait> waits;                         // of the threads of a cluster that hangs
  std::vector<reports::Clue> trail;                // of RunOptions::followed_value
  std::optional<std::vector<std::string>> output;  // lines that take the place of the story
  std::uint64_t focus = 0;  // the event at which things went wrong; 0: it is not known
};

}  // namespace quorate::sim
