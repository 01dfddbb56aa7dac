// The drill of a run, if its scenario has one: it breaks the system on purpose
// (sim/docs/reference/verdicts.md).
//
// A drill is not a fault of the plan, so it is no reason to tolerate an exit, and extends no
// time limit.
//
// No check has to notice `data_loss` in a role that has written nothing, or only scratch files such
// as those in `/tmp`, unless a promise depends on them.
#pragma once

#include "sim/program/cluster/node_lives.h"

namespace quorate::sim::program {

class Drill {
 public:
  // `lives` must outlive this object.
  Drill(const ProgramRun& run, NodeLives& lives);

  // Injects the drill if it is due. Call it at each World::kBackendAlarm.
  void look(bool has_node_answered);
  // Injects the drill if it is still pending. Call it when the copies of `test` have ended, before
  // the other checks begin.
  void inject_at_last();
  // Returns whether further copies of `test` must start, so that some run before the drill and some
  // after it.
  bool needs_copies() const;
  bool was_injected_last() const { return is_last_ && fate_ == DrillFate::injected; }
  bool has_cut_off() const { return kind_ == DrillKind::cut_off && fate_ == DrillFate::injected; }
  // Returns time 0 if the drill has not been injected.
  Time injected_at() const { return injected_at_; }
  DrillFate fate() const;

 private:
  bool is_pending() const { return kind_ && fate_ == DrillFate::pending; }
  bool is_due(bool has_node_answered) const;
  bool has_written() const;
  void inject();

  const ProgramRun run_;
  NodeLives& lives_;
  const std::optional<DrillKind> kind_;
  const Duration failover_;
  NodeSet nodes_ = 0;
  bool is_last_ = false;  // the drill comes after all requests and all copies of `test`
  Time copies_work_until_;
  DrillFate fate_ = DrillFate::pending;
  Time injected_at_;
};

}  // namespace quorate::sim::program
