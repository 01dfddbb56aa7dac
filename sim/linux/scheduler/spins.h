// Makes a spinning thread cheap, in two ways that both rest on an IdlePass.
//
// To find a loop takes tens of real milliseconds (cpu/loops.h). So a process keeps a breakpoint in
// each loop that was found, its *familiar* loops. A thread stops there only if it spins again.
//
// A thread that has spun for long gets a check of one pass, which ends at its loop's breakpoint, at
// a PAUSE, or at sched_yield(). If the pass changes nothing, the thread need not run until the
// memory that it has used changes, or a signal comes.
//
// A thread that works in the loop in which it has waited does not nap (cpu/loop_wait.h).
#pragma once

#include "sim/linux/cpu/idle_pass.h"
#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Runs one thread for one time slice.
class SpinWatch {
 public:
  SpinWatch(const Kernel& kernel, const Machine& machine, Process& process, Thread& thread)
      : kernel_(kernel), machine_(machine), process_(process), thread_(thread) {
    if (thread.has_spun || thread.loop || !process.counting_loops.empty() ||
        !process.familiar_loops.empty())
      begin();
  }

  // Like run_within_limit(), with the loops of the thread and its process.
  Stop run(ClockReadings& clock);
  // Sets Thread::has_spun and Thread::idle_pass. Call it with the slice's last stop.
  void finish(const Stop& stop);

 private:
  void begin();
  void list_breakpoints();
  Address threads_loop() const;
  Stop run_or_follow(ClockReadings& clock);
  bool still_waits();
  bool spins_in(FamiliarLoop& loop);
  LoopWait& wait_in(Address at);
  void remember(Address at);
  void forget(Address at);

  const Kernel& kernel_;
  const Machine& machine_;
  Process& process_;
  Thread& thread_;
  std::vector<Address> breakpoints_;
  std::map<Address, std::uint64_t> arrivals_;  // a digest of the last one at each familiar loop
  std::unique_ptr<IdlePass> pass_;             // the pass that is being followed
  Address checked_loop_ = 0;  // the loop at which `pass_` began; 0: it began with the slice
};

// Returns whether the thread may go on napping. Requires Thread::idle_pass or Thread::loop.
bool is_still_idle(const Machine& machine, const Thread& thread, Time now);

}  // namespace quorate::sim::program
