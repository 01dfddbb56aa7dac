// Compares each ack on the wire with the disks of its sender and of the leader.
//
// S2: An ack on the wire means that the record and all earlier records are durable on that
// follower, and equal to the leader's. With elections, a node also reports its log when it
// connects, votes, asks for votes or hands over records. No such message may claim more durable
// records than the node has had.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysAckIsDurable : Guarantee {
  static constexpr About kAbout{
      "always_ack_is_durable", "S2", kAnyLeader,
      "what a node acknowledges is durable there and equal to the leader's log"};

  void on(const event::Said& said) const {
    const auto& [node, leader, kind, frame] = said;
    const bool elects = evidence().is(kElectedLeader);
    const Lsn ever_durable = evidence().ever_durable[node];
    if (elects && frame.log_end > ever_durable)
      violate("{} reported that its log ends at {}, but only {} was ever durable there", node,
              frame.log_end, ever_durable);
    if (!said.acknowledges()) return;
    // An ack may have waited for room in its socket while the node truncated its log.
    if (elects && frame.generation < log(node).generation() && frame.lsn <= ever_durable) return;
    if (frame.lsn > log(node).left_by_crash())
      violate("{} acknowledged {}, but only {} is durable there", node, frame.lsn,
              log(node).durable_lsn());
    // The leader's log may have changed since, by a crash or in a later generation.
    if (contains(evidence().restarted, leader) || log(leader).has_lost_tail() ||
        frame.generation != log(leader).generation())
      return;
    if (!log(node).agrees_with(log(leader), frame.lsn))
      violate("{} acknowledged {}, but up to there its log differs from the leader's", node,
              frame.lsn);
  }
};

}  // namespace quorate::sim
