// Chooses the one point of a run at which a thread is paused for a long time: the *long hold*.
//
// Each point that a thread passes has a weight. The more often its code location was passed
// recently, the smaller the weight. An earlier run of the same program, without a hold, gives the
// total weight of all points. The hold begins once a random fraction of that total has been passed.
// So the two runs need not match in detail, and holds reach the end of a run as well as its
// beginning.
//
// The seed first draws one of four kinds of point, with the shares in kSharesOfKinds:
// - The thread's sleep or timeout has run out. Only `stall` has such points.
// - Another thread waits for a timer that runs out within the fault's `by_us`. For `stall` it also
//   counts if the thread's own event loop has such a timer, or if the thread has sent on a socket.
// - The thread has been started or woken, or has woken another by a futex.
// - Any point. The calls by which a program loads its files have little weight.
#pragma once

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Draws the point of the hold. `whole` is LongHoldAim::met at the end of the earlier run.
LongHoldAim aim_long_hold(const Choice& choice, const LongHoldAim::Weights& whole, Duration length);

// A system call that a thread has just finished.
struct FinishedCall {
  long number = 0;
  long result = 0;
  Duration waited = {};
  bool has_timed_out = false;  // its wait has lasted to its deadline

  // Returns whether the call has slept to its deadline, and for longer than a lock's backoff.
  bool ends_sleep() const { return has_timed_out && waited >= microseconds(500); }
};

// One thread at one point of the run. Each function returns whether to hold the thread here.
class LongHoldPoint {
 public:
  // Requires a `holding` with a `long_hold`.
  LongHoldPoint(Machine& machine, Holding& holding, const Thread& thread, Time now)
      : machine_(machine),
        aim_(*holding.long_hold),
        longest_(holding.longest),
        thread_(thread),
        now_(now) {}

  bool at_start();
  bool after(const FinishedCall& call);
  bool at_instruction();

 private:
  bool is_of_runtime(const Thread& thread, bool has_waited);
  bool is_beside_timer();
  bool has_own_timer(const FinishedCall& call) const;
  bool pass(LongHoldAim::Kind kind, std::uint64_t place, std::int64_t weight);

  Machine& machine_;
  LongHoldAim& aim_;
  const Duration longest_;
  const Thread& thread_;
  const Time now_;
};

}  // namespace quorate::sim::program
