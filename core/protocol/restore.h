// A fixed leader's start: it asks its followers for their logs, and takes over the best one.
//
// What was OK'd is durable on Q followers, so among any F - Q + 1 of them at least one holds it;
// and of those the one with the greatest last (generation, LSN) holds all of it, since a follower
// takes a record only behind the same prefix (log matching). The leader waits until so many sound
// followers have said hello, and takes over the log of that one from the last LSN on which they
// agree. If no one holds more than its own sound part, that part is all that can have been OK'd.
// Source: Protocol-Aware Recovery (FAST '18); the bound is the intersection of quorums.
// A follower that is restoring its own log, or catching up, vouches for nothing and is not counted.
// Others may have an unknown loss, so a leader in doubt (doubt.h) waits for more of them.
//
// A leader without a loss takes the same steps, but waits only for Q followers.
#pragma once

#include <vector>

#include "core/protocol/node_state.h"
#include "core/protocol/progress.h"

namespace quorate {

class Restore {
 public:
  static bool is_needed(const NodeState& node);

  // Somebody came or went, or nothing is under way: asks whom it needs to ask. `acks` is Q.
  // Returns whether the log is whole.
  bool proceed(NodeState& node, Time now, const std::vector<Progress>& followers, int acks,
               Effects& out);
  // Takes what the follower gave. Returns whether the log is whole.
  bool given(NodeState& node, Time now, const PeerSaid& event, const Give& give, Effects& out);

  // A generation that nobody can have used before, once the log is whole: above all that were heard
  // of, and above the leader's own.
  Generation unused_generation(const NodeState& node) const;

 private:
  static bool has_heard_enough(const NodeState& node, const std::vector<Progress>& followers,
                               int acks);
  static bool is_ahead(const Progress& follower, const NodeState& node);
  void ask(NodeState& node, Time now, Lsn prev, Effects& out);

  Generation heard_of_;  // the greatest
  NodeId source_;        // whom we ask; none: not decided
  bool agreed_ = false;  // the source holds our prefix: what it gives is ours
};

}  // namespace quorate
