// The path of a write through a leader: append, ship, count the acks, commit or time out.
//
// write_path.cc has these steps in that order, and sim/docs/store/design.md follows one write
// through them. How a node becomes the leader, and when it stops, is in leader.h.
#pragma once

#include <cstddef>
#include <vector>

#include "core/protocol/node_state.h"
#include "core/protocol/pending_writes.h"
#include "core/protocol/progress.h"

namespace quorate {

class WritePath {
 public:
  explicit WritePath(const NodeConfig& config);

  // Returns Q, the number of followers whose acks a record needs.
  static int acks_needed(const NodeState& node) {
    const QuorumRule rule = node.config.elects() ? QuorumRule::majority_of_all : node.config.quorum;
    return node.rules->acks_needed(rule, node.config.followers(), node.links.connected_count());
  }

  // All other members, ordered by their ids.
  const std::vector<Progress>& followers() const { return followers_; }
  std::vector<Progress>& followers() { return followers_; }
  Progress& follower(NodeId peer) { return followers_[peer.value() - (peer > self_ ? 2 : 1)]; }
  // The number of writes that have no answer yet.
  std::size_t waiting() const { return pending_.size(); }

  // Until it is open to clients, the path only replicates the log with which the leader began.
  bool is_open() const { return is_open_; }
  void open() { is_open_ = true; }

  // 1. Appends the record of a write, whose wait begins. Requires is_open().
  void append(NodeState& node, Time now, const ClientRequest& write, Effects& out);
  static void append_noop(NodeState& node, Effects& out);  // of a fixed leader
  // 2. Sends each follower the records that it lacks. Call it at the end of each turn, once the
  // generation is durable. `generation_start` is the last LSN before that generation.
  void ship(NodeState& node, Time now, Lsn generation_start, Effects& out);
  // 3. Counts an ack and commits, or else arranges for records to be shipped again.
  void ack(NodeState& node, Time now, const PeerSaid& event, const Ack& ack, Effects& out);
  // 4. Raises the high-water mark to what a quorum has, applies the records, and answers their
  // clients. Until the path is open, a long backlog is left to apply_backlog().
  void commit(NodeState& node, Effects& out);
  bool has_backlog(const NodeState& node) const { return node.log.applied() < may_apply(node); }
  void apply_backlog(NodeState& node, Effects& out);
  // 5. Answers the writes whose deadline has come with a timeout.
  void expire(NodeState& node, Time now, Effects& out);
  // Answers what the rules allow, and returns when expire() is due next.
  Time end_turn(const NodeState& node, Effects& out);

  // Call it when DeadlineName::no_space is due.
  void retry_full_followers(NodeState& node, Time now);
  // The leader's own disk has refused the end of its log, which is forgotten. Of the ships in
  // `out`, drops those that name a refused record, and corrects the others.
  void append_refused(NodeState& node, Effects& out);
  // Tells the waiting clients that the outcome is unknown, because the leader steps down.
  void give_up(Effects& out) { pending_.give_up(out); }

 private:
  [[gnu::noinline]] static void offer(NodeState& node, Time now, Progress& follower, Effects& out);
  static void ship_frame(NodeState& node, Time now, Lsn generation_start, Progress& follower,
                         Effects& out);
  static bool window_is_open(const NodeState& node, const Progress& follower);

  void count_ack(const NodeState& node, Progress& follower, Lsn lsn, Effects& out);
  [[gnu::noinline]] static void reject_ack(NodeState& node, Time now, Progress& follower, Lsn lsn,
                                           AckVerdict verdict, Effects& out);
  static Lsn may_agree_at(const Wal& wal, const Progress& follower, Lsn hint);

  int acks_for(const NodeState& node, Lsn lsn) const;
  Lsn on_quorum(const NodeState& node, int acks) const;
  static Lsn may_apply(const NodeState& node) {
    return node.rules->leader_applies(node.high_water_mark, node.log.last());
  }
  void apply(NodeState& node, Lsn limit, Effects& out);

  NodeId self_;
  std::vector<Progress> followers_;
  PendingWrites pending_;
  bool is_open_ = false;
};

}  // namespace quorate
