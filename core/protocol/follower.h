// What does a follower do? It takes what the leader ships, makes it durable, applies it, and says
// so.
//
// It acknowledges an LSN only when everything up to there is durable here and known to be equal to
// the leader's log (`verified`: the leader's frames have matched so far, in the present
// generation). After it has said that something is missing, it lets pass what was already under way
// behind that.
#pragma once

#include <algorithm>
#include <optional>

#include "core/protocol/node_state.h"
#include "core/protocol/snapshots.h"
#include "core/protocol/stall_watch.h"

namespace quorate {

class Follower {
 public:
  void start(NodeState& node, Effects& out) { apply(node, out); }
  // Of the profile replicated_log: waits from now on for a leader, and stands for election when
  // none is heard in time.
  void await_leader(NodeState& node, Time now);
  bool wants_to_stand() const { return wants_to_stand_; }
  // It wants to stand, but has no room: lets the others go first. Returns false once they have had
  // their chance, since its log may be the only one that can win.
  bool lets_others_stand(NodeState& node, Time now);
  bool hears_leader(const NodeState& node, Time now) const {
    return has_heard_ && now < heard_ + node.config.election_timeout;
  }
  NodeId leader() const { return leader_; }
  // As in StallWatch.
  void leader_is_full() { stall_.leader_is_full(); }
  bool has_stalled_leader(const NodeState& node, Time now) {
    return !leader_.is_none() && hears_leader(node, now) &&
           stall_.is_stalled(node, now, std::min(acked_, verified_));  // no mark is learnt beyond
  }
  // Whose leader has not spoken yet.
  void generation_entered();
  // Whether it has got, while in doubt, records of a leader that serves, or a leader's snapshot.
  bool copies_serving_leader() const { return copies_serving_leader_; }
  // Is a snapshot of the leader's on its way to us?
  bool takes_snapshot() const { return intake_.is_under_way(); }

  void connected(NodeState& node, Time now, const PeerConnected& event, Effects& out);
  void gone(NodeId peer);
  void message(NodeState& node, Time now, const PeerSaid& event, Effects& out);
  void synced(NodeState& node, Time now, Effects& out);
  // Call it when NodeState::must_store_mark() has ceased to be true.
  void mark_stored(NodeState& node, Time now, Effects& out);
  // `generation_lost`: the record of the generation just entered was among what the disk refused.
  void append_refused(NodeState& node, Time now, bool generation_lost, Effects& out);
  void deadline(NodeState& node, Time now, Effects& out);
  // Applies one step of what it may apply.
  void apply_backlog(NodeState& node, Effects& out);

  // A node says hello to each peer it gets a connection with, before anything else.
  static Hello hello(const NodeState& node);

 private:
  // Is the message from the leader of our generation? Enters a newer one; notes an older one.
  bool in_generation(NodeState& node, NodeId peer, Generation generation, Effects& out);
  // Returns whether a node in doubt may take what a leader sends that has committed so much.
  [[gnu::cold, gnu::noinline]] bool may_take(NodeState& node, NodeId leader, Lsn committed,
                                             Effects& out);
  // An elected leader has been heard.
  void follow(NodeState& node, Time now, NodeId leader, Effects& out);
  void confirm(NodeState& node, Time now, NodeId leader, const Confirm& asked, Effects& out);
  void learn_mark(NodeState& node, Lsn said, Effects& out);
  void look_for_leader(NodeState& node, Time now);
  [[gnu::noinline]] void other_message(NodeState& node, Time now, const PeerSaid& event,
                                       Effects& out);
  void shipped(NodeState& node, Time now, const PeerSaid& event, const Ship& ship, Effects& out);
  bool prev_matches(NodeState& node, Time now, NodeId leader, const Ship& ship, Effects& out);
  // Says where our logs may agree. `there`: we hold a record with that LSN.
  [[gnu::noinline]] void mismatch(NodeState& node, Time now, NodeId leader, const Ship& ship,
                                  bool there, Effects& out);
  bool take_records(NodeState& node, Time now, const PeerSaid& event, const Ship& ship,
                    Effects& out);
  [[gnu::noinline]] void refuse_record(NodeState& node, Time now, NodeId leader, Lsn lsn,
                                       ByteSpan bytes, Effects& out);
  bool take(NodeState& node, NodeId leader, const RecordView& record, ByteSpan encoded,
            Effects& out);
  // Is it here already? What is there in its place is cut.
  [[gnu::noinline]] bool has(NodeState& node, NodeId leader, const RecordView& record,
                             Effects& out);
  void take_chunk(NodeState& node, Time now, const PeerSaid& event, const Chunk& chunk,
                  Effects& out);
  [[gnu::noinline]] void cut(NodeState& node, Lsn keep, Effects& out);
  void give(NodeState& node, Time now, NodeId leader, const Fetch& fetch, Effects& out);

  Lsn may_ack(const NodeState& node) const;
  // Sends the answers that it has withheld from its leader while in doubt, if it now may.
  void send_withheld(NodeState& node, Time now, Effects& out);
  void acknowledge(NodeState& node, Time now, Effects& out);
  void send_ack(NodeState& node, Time now, NodeId leader, Lsn lsn, AckStatus status, Effects& out);
  static Lsn may_apply(const NodeState& node) {
    if (!node.config.elects()) return node.log.durable();
    return std::min(
        node.rules->follower_applies(node.high_water_mark, node.log.durable(), node.log.last()),
        node.log.last());
  }
  // Applies what it may: nothing, in most turns. More than a step is left to apply_backlog().
  void apply(NodeState& node, Effects& out) {
    const Lsn limit = may_apply(node);
    if (node.log.applied() >= limit) return;
    if (node.log.is_within_step(limit))
      apply(node, limit, out);
    else
      node.has_long_work = true;
  }
  void apply(NodeState& node, Lsn limit, Effects& out);

  NodeId leader_;               // who ships to us; none: nobody yet
  Lsn verified_;                // up to here our log equals the leader's, in this generation
  Lsn acked_;                   // the last success sent on this connection
  bool ack_owed_ = false;       // the leader has asked, and waits for what is being synced
  bool awaits_reship_ = false;  // something was missing; what comes behind it is let pass
  bool wants_to_stand_ = false;
  bool copies_serving_leader_ = false;
  std::uint8_t passes_ = 0;  // elections left to others since it last found a leader
  Time ship_came_;          // the last one, or since when we wait for one
  bool has_heard_ = false;  // a leader of the present generation ...
  Time heard_;              // ... at that time last; or else we wait for one since then
  Duration patience_;       // how long we wait to hear a leader
  // While in doubt: where the leader's log ended at its first ship, and its unanswered round.
  std::optional<Lsn> leader_last_;
  std::optional<std::uint64_t> withheld_round_;
  SnapshotIntake intake_;
  StallWatch stall_;
};

}  // namespace quorate
