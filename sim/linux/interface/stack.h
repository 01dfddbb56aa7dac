// The stack of a program's thread.
#pragma once

#include <vector>

#include "sim/support/endings/symbolizer.h"

namespace quorate::sim::program {

struct Stack {
  std::vector<CodeAddress> frames;   // the innermost first
  int signal = 0;                    // the signal of a crash at the first frame; 0: no crash
  endings::FileMemo memo = nullptr;  // lets all workers share what symbolize() finds out
};

}  // namespace quorate::sim::program
