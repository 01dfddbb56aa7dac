// What the processes of one program have cost in the simulator.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace quorate::sim {

struct ProgramCost {
  std::uint64_t starts = 0;  // including forks
  std::uint64_t calls = 0;
  std::uint64_t clock_readings = 0;  // only those that are not system calls
  std::int64_t own_code_us = 0;      // sampled processor time in the program's own code

  void add(const ProgramCost& more) {
    starts += more.starts;
    calls += more.calls;
    clock_readings += more.clock_readings;
    own_code_us += more.own_code_us;
  }
};

using ProgramCosts = std::map<std::string, ProgramCost>;  // by the program's name

}  // namespace quorate::sim
