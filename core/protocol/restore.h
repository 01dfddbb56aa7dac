// How does a leader whose own log was damaged get it back? From the followers, before it leads.
//
// What was OK'd is durable on Q followers, so among any F - Q + 1 of them at least one holds it;
// and of those the one with the greatest last (generation, LSN) holds all of it, since a follower
// takes a record only behind the same prefix (log matching). The leader waits until so many sound
// followers have said hello, and takes over the log of that one from the last LSN on which they
// agree. If no one holds more than its own sound part, that part is all that can have been OK'd.
// Source: Protocol-Aware Recovery (FAST '18); the bound is the intersection of quorums.
// A follower that is restoring its own log vouches for nothing and is not counted. If its repair
// ends meanwhile, it says hello again.
//
// A leader that only doubts its tail (doubt.h) takes the same steps. Its followers may have lost
// tails without knowing it, so it waits for more of them, up to the doubt's timeout.
#pragma once

#include <vector>

#include "core/protocol/node_state.h"
#include "core/protocol/progress.h"

namespace quorate {

class Restore {
 public:
  // Returns for how many followers a leader in doubt waits, until `doubt_timeout` has passed.
  static int awaited_in_doubt(int followers, int acks);

  // `damaged_bytes` bounds what the damage may have hidden; none: only the tail is in doubt.
  explicit Restore(ByteCount damaged_bytes) : damaged_bytes_(damaged_bytes) {}

  // Somebody came or went, or nothing is under way: asks whom it needs to ask. `acks` is Q.
  // Returns whether the log is whole.
  bool proceed(NodeState& node, Time now, const std::vector<Progress>& followers, int acks,
               Effects& out);
  // Takes what the follower gave. Returns whether the log is whole.
  bool given(NodeState& node, Time now, const PeerSaid& event, const Give& give, Effects& out);

  // A generation that nobody can have used before, once the log is whole: above all that were heard
  // of, and above as many as the damaged bytes could have recorded.
  Generation unused_generation(const NodeState& node) const;

 private:
  bool is_damaged() const { return !damaged_bytes_.is_none(); }
  bool has_heard_enough(const NodeState& node, int heard, int sound, int acks) const;
  bool is_ahead(const Progress& follower, const Wal& wal) const;
  void ask(NodeState& node, Time now, Lsn prev, Effects& out);
  bool finish(NodeState& node, Effects& out);

  ByteCount damaged_bytes_;
  Generation heard_of_;  // the greatest
  NodeId source_;        // whom we ask; none: not decided
  bool agreed_ = false;  // the source holds our prefix: what it gives is ours
};

}  // namespace quorate
