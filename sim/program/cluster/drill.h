// The drill of a run, if its scenario has one: it breaks the system on purpose
// (sim/docs/drills.md).
//
// A drill is no fault of the plan, so it excuses nothing and puts off no limit of time.
#pragma once

#include "sim/program/cluster/node_lives.h"

namespace quorate::sim::program {

class Drill {
 public:
  // `lives` must outlive it.
  Drill(const ProgramRun& run, NodeLives& lives);

  // At each of the stranger's alarms: strikes if its moment has come.
  void look(bool has_node_answered);
  // The last moment for it: the copies of `test` have ended, and the other checks are to begin.
  void inject_at_last();
  // Whether further copies of `test` must start, so that some run before it and some after it.
  bool needs_copies() const;
  bool was_injected_last() const { return is_last_ && fate_ == DrillFate::injected; }
  bool has_cut_off() const { return kind_ == DrillKind::cut_off && fate_ == DrillFate::injected; }
  // 0 if it has not.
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
  bool is_last_ = false;  // it follows all requests and copies
  Time copies_work_until_;
  DrillFate fate_ = DrillFate::pending;
  Time injected_at_;
};

}  // namespace quorate::sim::program
