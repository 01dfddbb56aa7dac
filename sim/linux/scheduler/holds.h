// Decides where threads are *held* (briefly paused), and for how long: after system calls by the
// fault `stall`, and before instructions by `preemption`.
//
// Deciding against a hold has no side effect: it takes no time, and uses none of the scheduler's
// random numbers. So replacing a fault's random holds by an explicit list of them gives the same
// run.
#pragma once

#include "sim/harness/fault/fault.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/linux/scheduler/long_hold.h"

namespace quorate::sim::program {

inline Holding& holding_for(Machine& machine, FaultKind kind) {
  return kind == FaultKind::preemption ? machine.preemption : machine.stall;
}

// Starts the holds of `fault`, replacing the machine's earlier fault of the same kind. Throws
// FaultySystem.
Holding& begin_holds(Kernel& kernel, Machine& machine, const PlannedFault& fault);

// Decides whether to hold one thread, at the end of a call or during one slice.
class Holder {
 public:
  // `holding` is either machine.stall or machine.preemption.
  Holder(Kernel& kernel, Machine& machine, Holding& holding, Process& process, Thread& thread)
      : kernel_(kernel), machine_(machine), holding_(holding), process_(process), thread_(thread) {}

  bool is_active() const {
    return now_ < holding_.until && now_ >= holding_.began_at && holding_.made < kMostHolds &&
           process_.command.traits.may_be_held && thread_.state != Thread::State::ended;
  }

  // These two return the hold that is due, if any. They require is_active().
  std::optional<Hold> at_start();
  std::optional<Hold> after_call(const FinishedCall& finished);
  // Call it before the time slice. Each switch point stops the thread at most once per slice.
  void set_switch_points() {
    if (process_.preempted_by || is_active()) update_points();
  }
  // Call it after Stop::Kind::switch_point. Returns the hold that is due, if any.
  std::optional<Hold> at_switch_point();
  // Carries out a hold that one of the functions above has returned.
  void hold(Hold hold);

 private:
  // Returns a thread's id as in Hold::thread, which means the same on every node, however many
  // ids its earlier lives have used.
  int listed_id(int id) const { return id - machine_.pid_offset - machine_.skipped_pids; }
  int listed_id() const { return listed_id(thread_.id); }
  std::int64_t draw(std::int64_t bound);
  std::int64_t setting(std::uint64_t which, std::uint64_t bound) const;
  std::int64_t about(std::int64_t most_us) { return most_us - draw(most_us / 2 + 1); }
  bool is_aim(std::uint64_t key);
  bool can_afford(std::int64_t us, std::int64_t percent);
  std::optional<Hold> take_listed(const std::function<bool(Holding::Listed&)>& is_here);
  std::optional<Hold> draw_stall(long call, long result, bool was_woken);
  LongHoldPoint long_hold_point() const { return {machine_, holding_, thread_, now_}; }
  std::int64_t long_hold_us() const { return holding_.long_hold->length.us(); }
  void note_creator(int child);
  void update_points();
  void set_sample(Address at, const Region& code);
  void set_drawn_points(bool has_new_code);
  void set_listed_points(bool has_new_code);
  void let_rest(Address point, bool is_wanted);
  void tell(const Hold& hold);

  Kernel& kernel_;
  Machine& machine_;
  Holding& holding_;
  Process& process_;
  Thread& thread_;
  const Time now_ = kernel_.now();
  FinishedCall finished_;
  // The index of the listed hold that was returned, if a report is to name it.
  std::optional<std::uint32_t> named_;
};

}  // namespace quorate::sim::program
