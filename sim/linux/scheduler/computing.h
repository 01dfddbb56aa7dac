// Lets computing take time, so that the time slice of a thread can end without a system call.
//
// Instructions are not counted. Instead, a sample of them gets breakpoints (the switch points of
// cpu/space.h), and each stop at one is charged the time of the instructions that it represents.
// The charges have a budget, beyond which computing takes no time: each stop costs a real trap, and
// tests have timeouts.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// From now on, computing takes time whenever `machine` has several threads. A `preemption` fault
// turns that off again.
void begin_computing(Kernel& kernel, Machine& machine);

// Charges one thread for its computing during one slice. Requires Machine::computing.
class ComputingSlice {
 public:
  // Sets the switch points.
  ComputingSlice(Machine& machine, Process& process, const Thread& thread, Time now);

  // Call it after Stop::Kind::switch_point. Returns whether the slice is over.
  bool at_switch_point();
  Duration spent() const { return spent_; }

 private:
  bool can_afford_stop() const;
  void set_points_again();

  Computing& computing_;
  Process& process_;
  const Thread& thread_;
  const Time now_;
  const bool is_charged_;
  Duration spent_;
};

}  // namespace quorate::sim::program
