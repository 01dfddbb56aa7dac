// What a write to a system of programs costs in the simulator, and what it would cost at the least.
#pragma once

#include <cstdint>

#include "sim/program/system.h"

namespace quorate::sim::program {

struct WriteCost {
  double us = 0;
  double calls = 0;     // system calls of all programs
  double floor_us = 0;  // as many switches into a program and back, and nothing else
};

// One client writes without faults. Of several rounds the fastest counts. Throws CannotRun.
WriteCost cost_of_write(const System& system, std::int64_t writes);

}  // namespace quorate::sim::program
