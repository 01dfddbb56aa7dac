// Stops a thread that loops without a system call, at a point that does not depend on real time.
//
// A thread that has run for a while is single-stepped. If its registers and all of its memory
// return to an earlier state, it can only be waiting for another thread, and every iteration is the
// same as the first. It then stops with Stop::Kind::loops, at the state of that cycle which comes
// first in a fixed order.
//
// If the state never repeats, as in a loop that counts its iterations, there is no such point.
// After kSpinSeconds the thread stops with Stop::Kind::spins and an address in the loop, and the
// run has to be repeated with that address among its known loops.
#pragma once

#include <functional>
#include <span>

#include "sim/linux/cpu/real_memory.h"
#include "sim/linux/cpu/region.h"

namespace quorate::sim::program {

// A thread is checked for loops only after it has run for this many ticks without stopping.
inline constexpr int kTicksBeforeLoops = 2;

// Breakpoints at known loops. Setting and clearing them takes five real system calls, so they may
// stay in place from one time slice to the next.
class LoopTraps {
 public:
  void set(const RealMemory& memory, std::span<const Address> loops);
  void clear(const RealMemory& memory) {
    if (!replaced_.empty()) set(memory, {});
  }

 private:
  std::vector<std::pair<Address, char>> replaced_;
};

// Runs a thread until it stops, or is found to loop. It also stops with Stop::Kind::loops when it
// reaches one of the `known` addresses. If `known` is empty, the thread must already have run for
// kTicksBeforeLoops. `gives_up` is polled, and true stops the thread with Stop::Kind::spins.
// Requires that the regions are in place (low_memory.h).
Stop run_watching_loops(const RealMemory& memory, const Regions& regions, Registers& registers,
                        ClockReadings& clock, std::span<const Address> known, LoopTraps& traps,
                        const std::function<bool()>& gives_up);

}  // namespace quorate::sim::program
