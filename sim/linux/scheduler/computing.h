// Lets computing take time, so that the time slice of a thread can end without a system call.
//
// Nothing counts instructions. A sample of them has switch points, and each stop at one is charged
// for the instructions that it stands for. As with holds, the charges have a budget, and beyond it
// computing is free: each stop costs a real trap, and tests have timeouts.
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

  // After Stop::Kind::switch_point. Returns whether the slice is over.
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
