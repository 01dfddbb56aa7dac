// Measures the failovers of one role in one run, without affecting the run.
//
// A failover begins when the leader loses its majority while another node has one. It ends when
// another node prints a line that matches the key `leader`. Without that key, some other node must
// fail a write, and then one must confirm a write while the leader is still away. Clients ask only
// now and then, so the end is taken to be halfway between that node's last failure and its success.
#pragma once

#include <map>

#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

class FailoverClock {
 public:
  // `role` must outlive this object.
  FailoverClock(const ProgramRun& run, const Role& role)
      : run_(run), role_(role), is_announced_(run.status.announces_lead(first_of(role.nodes))) {}

  // Call it at each World::kBackendAlarm.
  void look();
  // Records the result of an attempt to write at `node`.
  void tried_write(NodeId node, Time tried_at, bool is_confirmed);
  // Returns the role's nodes if they must have elected a leader, even if the first one was
  // configured. That is usually the first node, so they must have missed it for a whole failover.
  NodeSet electors() const { return has_missed_first_ ? role_.nodes : 0; }

 private:
  bool reaches_majority(NodeId node) const;
  bool has_any_majority() const;
  void count(Time end) const;

  const ProgramRun run_;
  const Role& role_;
  const bool is_announced_;
  NodeId leader_;  // the last leader, even if it has stopped
  bool has_majority_ = false;
  bool has_missed_first_ = false;
  Time first_away_since_ = Time::never();
  Time lost_at_ = Time::never();      // when the present failover began, if there is one
  std::map<NodeId, Time> failed_at_;  // the last failed try at each other node
};

}  // namespace quorate::sim::program
