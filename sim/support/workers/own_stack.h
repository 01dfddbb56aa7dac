// The stack of this process, recorded at the moment at which a user's code crashes or throws.
#pragma once

#include <array>
#include <vector>

#include "sim/support/endings/code_address.h"
#include "sim/support/endings/finding.h"

namespace quorate::sim {

// A worker is a fork, so its addresses are also valid in its parent.
struct OwnStack {
  static constexpr int kMostCalls = 48;

  std::array<void*, kMostCalls> addresses{};  // the innermost first
  int count = 0;
  bool is_of_signal = false;  // addresses[0] is the interrupted instruction, not a return address

  // Returns the frames as addresses within their files.
  std::vector<CodeAddress> in_files() const;
};

// Returns only the node's frames: those between the simulator's call into the node and any call
// back into the simulator.
endings::Frames without_simulator(const endings::Frames& frames);

// Records the stack without the function that calls this one.
void record_stack(OwnStack& to);

// From now on, a fatal signal records the stack before it ends the process. Signals that a
// sanitizer handles are left to it, since its report has a stack. `to` must outlive the process.
void record_stack_of_crash(OwnStack& to);

}  // namespace quorate::sim
