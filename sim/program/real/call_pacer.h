// Decides when the trapped system calls of real nodes continue. That depends on thread holds, disk
// faults and anchors. An Anchor is the point in a node's calls at which a fault is to be injected.
//
// Before a fault, a node's calls beyond those of the anchor are held, and the clock waits for the
// anchor's calls. If all machines then become idle, the held calls are released one by one.
#pragma once

#include "sim/harness/world/world.h"
#include "sim/program/real/client_pacer.h"
#include "sim/program/real/rack.h"

namespace quorate::sim::program::real {

// An anchor that a run has not reached.
struct Miss {
  Party node = 0;
  std::optional<CallClass> awaited;  // the missing call; nullopt if answers were missing
  std::uint32_t made = 0, wanted = 0;
  std::optional<CallClass> instead = {};  // the first call beyond the simulated ones
};
void members(auto& each, Miss& of) {
  each.all_of(of, of.node, of.awaited, of.made, of.wanted, of.instead);
}

// The calls that a node made between Anchor::since and the anchor's fault.
struct Arrival {
  std::size_t anchor = 0;  // an index into RealPlan::anchors
  Party node = 0;
  FileCalls calls = {};
  // How many of `calls` lead up to the anchor, or else to the call that is nearest to it.
  std::size_t nearest = 0;

  bool has_overrun() const { return nearest > 0 && nearest < calls.size(); }
};
void members(auto& each, Arrival& of) { each.all_of(of, of.anchor, of.node, of.calls, of.nearest); }

// How closely a real run followed its plan.
struct Course {
  std::vector<Arrival> arrivals;
  std::optional<Miss> miss;  // the first anchor that was missed
};
void members(auto& each, Course& of) { each.all_of(of, of.arrivals, of.miss); }

// Called for each call on a file. `error` is the injected errno, or 0.
using CallListener = std::function<void(Party node, const CallClass& call, int error)>;

class CallPacer {
 public:
  // `plan`, `world`, `rack` and `events` must outlive the pacer.
  CallPacer(const RealPlan& plan, Duration longest_wait, World& world, Rack& rack,
            MachineEvents& events, CallListener listener);

  void take(const TrappedCall& call);
  // Resumes the calls and threads that are due. Returns the time until more may be due.
  Duration release();
  // Returns the time that the clock must not pass. `stood` is how long the clock has been stopped,
  // in real time.
  Time limit(const ClientsNeed& clients, Duration stood);
  // Records that the fault `stall` lasts on `node` until `until`.
  void stall(NodeId node, Time until) {
    stalled_until_[node] = std::max(stalled_until_[node], until);
  }
  // Injects the fault `fail_call`: the node's next call of the recorded class fails.
  void fail_next(const PlannedFault& fault);
  // The process that has made the node's last call on a file; 0: none has.
  pid_t last_caller(NodeId node) const { return last_callers_[node]; }
  // Drops the node's waiting calls and its counts. Call it when its processes are gone.
  void forget(Party node);

  std::set<pid_t> held_threads() const;
  bool has_written(NodeId node) const { return contains(writers_, node); }
  const Course& course() const { return course_; }

 private:
  struct Aim {
    std::size_t number = 0;  // an index into RealPlan::anchors
    Anchor anchor;
    Approach approach{anchor.calls};
    Party node = 0;  // 0: its calls are not counted yet
    std::optional<CallClass> first_held = {};
    bool is_passed = false;
  };
  struct Waiting {
    TrappedCall call;
    Deadline due;
    Duration returns_after;  // how long the thread is stopped after the call
    bool is_held = false;    // the call waits until an anchor's fault is injected
  };

  struct Trouble {
    int error = 0;  // 0: none
    long room = 0;  // with ENOSPC: the bytes of a write that still fit
  };

  Aim* aim_at(Party node);
  bool must_hold(const TrappedCall& call);
  void perform(const Waiting& waiting);
  // Applies the faults of the disk to the call, and returns the error that it gets, if any.
  Trouble trouble_for(const TrappedCall& call);
  void fail_sync(const TrappedCall& call);
  void hold_after(const TrappedCall& call);
  void stop_after(const TrappedCall& call, bool is_whole, Duration lasts);
  bool is_new(Party node, const CallClass& call);
  bool lacks_new_call(const Aim& aim);
  bool is_in_the_way(const Aim& aim, const CallClass& held, Duration stood);
  bool is_on_its_way(const Aim& aim, Duration stood);
  void pass(Aim& aim, const ClientsNeed& clients);
  Time limit_of(Aim& aim, const ClientsNeed& clients, Duration stood);

  const RealPlan& plan_;
  const Duration longest_wait_;
  World& world_;
  Rack& rack_;
  MachineEvents& events_;
  const CallListener listener_;
  std::list<Aim> aims_;
  // Each hold, with the number of matching calls so far.
  std::list<std::pair<RecordedRun::HeldCall, std::uint32_t>> holds_;
  std::list<Waiting> waiting_;
  std::list<std::pair<pid_t, Deadline>> stopped_;
  PerNode<Time> stalled_until_{};
  std::list<std::pair<Party, RecordedRun::FailedCall>> failing_;
  // The descriptors, with their processes, whose next sync reports an earlier failed sync.
  std::set<std::pair<pid_t, int>> untold_;
  // The end of the `disk_full` fault whose remaining space a short write has used up.
  PerNode<Time> filled_until_{};
  PerNode<pid_t> last_callers_{};
  Time last_call_at_;  // in real time
  NodeSet writers_ = 0;
  std::uint64_t draws_ = 0;
  PerNode<CallCounts> calls_of_life_{};
  Course course_;
};

}  // namespace quorate::sim::program::real
