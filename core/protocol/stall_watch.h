// Decides when a follower gives up on a leader that still sends heartbeats.
//
// A leader whose disk hangs or is full, and that reaches only a bare majority, commits nothing. Its
// heartbeats keep those followers from voting, although they and the nodes that it can't reach
// could go on without it. Only a follower sees both sides: the leader's stall, and the pre-votes of
// a node that has no leader. Without such a node the leader stays, and serves reads.
#pragma once

#include <optional>

#include "core/protocol/node_state.h"

namespace quorate {

class StallWatch {
 public:
  // Called when the leader asks whether we have disk space, because its own disk has refused a
  // write.
  void asked_for_room(const NodeState& node) { asked_at_ = node.log.last(); }
  // Called if this node's disk has room for that write. This is known only when the turn ends,
  // which may be many messages after asked_for_room().
  void leader_is_full() { full_at_ = asked_at_; }

  // Called for each pre-vote. Returns whether the leader has shipped nothing since its disk was
  // full, or has for an election timeout committed none of the records that we acknowledged.
  bool is_stalled(const NodeState& node, Time now, Lsn acked) {
    if (full_at_ == node.log.last()) return true;
    if (acked <= node.high_water_mark) return false;
    if (mark_ != node.high_water_mark) {
      mark_ = node.high_water_mark;
      since_ = now;
    }
    // We learn of a commit a heartbeat late.
    return now >= since_ + node.config.election_timeout + node.config.heartbeat;
  }

 private:
  std::optional<Lsn> asked_at_, full_at_;
  std::optional<Lsn> mark_;  // the high-water mark that has not advanced
  Time since_;               // when `mark_` was first seen
};

}  // namespace quorate
