// The fault `churn`: a partition that follows the leader.
//
// Faults at drawn times depose a leader about three times per run, mostly long after it has
// settled. Commit rules fail in the first moments of a term, and over several terms in a row
// (figure 8 of the Raft paper). So this fault waits for each election, cuts the winner off soon
// after it, alone or with a minority, and lets the earlier victims back in. Where nobody is elected
// it moves on by itself, which suits protocols without a leader.
#pragma once

#include <cstdint>

#include "sim/harness/fault/barrier.h"
#include "sim/harness/fault/draws.h"

namespace quorate::sim {

class Churn {
 public:
  // Begins now, with `first` as its victim. A leader is cut off within `longest_leadership`. The
  // alarms that it sets have the number `alarm`.
  Churn(World& world, NodeId first, Time until, Duration longest_leadership,
        Duration longest_election, std::uint32_t alarm);

  std::uint32_t alarm() const { return alarm_; }
  const Sides& sides() const { return barrier_.sides(); }
  // The nodes that are cut off from their peers.
  NodeSet minority() const { return barrier_.sides().one; }

  // Called if `node` is a leader after it has handled an event.
  void leads(World& world, NodeId node, Generation generation);
  // Called when alarm() goes off. Returns whether minority() changed.
  bool wake(World& world);

 private:
  NodeSet draw_minority(const World& world);
  void regroup(World& world, NodeSet minority);

  Time until_;
  Duration longest_leadership_;
  Duration longest_election_;  // after this long without an election, a new victim is picked
  std::uint32_t alarm_;
  NodeSet peers_;  // the first victim's peers; all other nodes reach both sides
  NodeId victim_;  // the next node to cut off; none: any node
  Generation newest_;
  Time cut_off_at_;
  Time heal_at_ = Time::never();
  Barrier barrier_;
  Draws draws_;
};

}  // namespace quorate::sim
