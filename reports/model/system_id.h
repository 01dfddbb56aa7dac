// The identity of a system of programs, which is the same in any folder and on any machine.
#pragma once

#include <string>

namespace quorate::reports {

struct SystemId {
  std::string fingerprint;  // a hash of the keys of the system file; empty if unknown
  std::string without;      // the faults that the command line leaves out
  // For `quorate test`: the command, and the options that change its runs.
  std::string arguments = {};
};

}  // namespace quorate::reports
