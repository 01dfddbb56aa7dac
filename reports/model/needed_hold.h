// A hold (a brief stop of one thread) that a failure needs, described for the program's author.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::reports {

struct NeededHold {
  std::string thread;  // "`worker`", "the main thread of `python3`"
  std::int64_t for_us = 0;
  std::string place = {};     // a line of the user's own code: "pool.rs:88"; empty if unknown
  std::string function = {};  // the function at `place`; empty if unknown, or if `thread` names it
  std::string moment = {};    // "after write()", "at the end of a sleep". Empty: at an instruction
  std::vector<std::string> meanwhile = {};  // "`main` gets to pool.rs:120", for each other thread
};

}  // namespace quorate::reports
