// Tracks how long each node and each link has been free of faults, and how long messages and syncs
// take without faults. The liveness checks (clauses L3 to L7) depend on both.
//
// The result of a ..._since() function lies in the future while a fault lasts, and is Time::never()
// if its end is not known. All times are simulation time, not that of a node's clock.
#pragma once

#include <algorithm>
#include <utility>

#include "sim/store/check/store_events.h"

namespace quorate::sim {

constexpr Duration operator*(std::int64_t times, Duration each) {
  return Duration(times * each.us());
}

class Health {
 public:
  explicit Health(const StoreEvidence& evidence) : evidence_(&evidence) {}

  // ---- the longest durations without a fault
  Duration hop() const { return longest_hop(world().settings().network.delay); }
  // The time to ship records and get the ack, including a sync that has to wait for the one before
  // it.
  Duration round() const { return 2 * (hop() + microseconds(world().settings().disk.sync.us.max)); }
  // These return the simulation time in which the node's clock, or the slowest clock of any node,
  // advances by `timer`.
  Duration on_clock(NodeId node, Duration timer) const;
  Duration on_any_clock(Duration timer) const;
  // Whether heartbeats come often enough to keep an idle connection open.
  bool connections_last() const;

  // ---- nodes
  Time running_since(NodeId node) const;  // up, done reading its log, and not paused
  Time healthy_since(NodeId node) const;  // running, not in doubt, disk neither slow nor full
  Time leading_since(NodeId node) const;  // valid if the node leads or has just stepped down
  // Whether the node is in doubt, or is a fixed leader that is still asking for its followers'
  // logs.
  bool doubts_tail(NodeId node) const { return trusts_tail_since(node) == Time::never(); }
  Time trusts_tail_since(NodeId node) const { return nodes_[node].trusts_tail_since; }
  // Whether the node is running, and is not syncing, applying a backlog or writing a snapshot.
  bool is_idle(NodeId node) const;

  // Returns when `node` received the hello of `peer`, or Time::never() if it has no connection.
  Time knows_since(NodeId node, NodeId peer) const { return peers_[node][peer].connected_at; }

  // ---- links, both ways
  Time on_time_since(NodeId a, NodeId b) const;    // nothing late, lost or damaged
  Time clear_since(NodeId a, NodeId b) const;      // on time, and not partitioned
  Time connected_since(NodeId a, NodeId b) const;  // each has the other's hello
  Time in_touch_since(NodeId a, NodeId b) const;   // clear, connected, and both are running
  // Returns when a socket between `a` and `b` was last full.
  Time backed_up_at(NodeId a, NodeId b) const {
    return std::max(world().link(a.value(), b.value()).full_at,
                    world().link(b.value(), a.value()).full_at);
  }
  // Returns the time by which two healthy nodes must be connected. It allows for giving up a dead
  // connection or a dial, and dialing again.
  Time connects_by(NodeId a, NodeId b) const;
  // Whether `a` and `b` are connected, and each has read all that the other has sent.
  bool is_drained(NodeId a, NodeId b) const;

  // Whether the follower's last ack to that leader, on their present connection, was a success, and
  // some ack of this generation covers `lsn`. A leader does not ask for such an ack again.
  bool has_vouched(NodeId follower, NodeId leader, Lsn lsn) const {
    const OfNode& of = nodes_[follower];
    return of.acked_to == leader && of.most_acked >= lsn &&
           of.acked_in == evidence_->logs[leader].generation();
  }
  // Like has_vouched(), but the last ack itself must cover `lsn`.
  bool vouches(NodeId follower, NodeId leader, Lsn lsn) const {
    return nodes_[follower].acked >= lsn && has_vouched(follower, leader, lsn);
  }

  void on(const event::Said& said) {
    OfNode& of = nodes_[said.node];
    last_frame_bytes_ = said.frame.bytes.size();
    if (said.is(TappedKind::hello)) {
      if (said.peer == of.acked_to) of.acked_to = NodeId();
      peers_[said.peer][said.node].has_bad_head = false;
    }
    if (!said.is(TappedKind::ack)) return;
    // A short write may delay an ack to the previous leader until after one to its successor.
    if (said.frame.generation < of.acked_in && !of.acked_to.is_none()) return;
    of.acked_to = NodeId();
    if (said.frame.status != 0) return;
    if (of.acked_in != said.frame.generation || of.most_acked < said.frame.lsn)
      of.most_acked = said.frame.lsn;
    of.acked_to = said.peer;
    of.acked_in = said.frame.generation;
    of.acked = said.frame.lsn;
  }
  void on(const event::Decided<FactKind::stood>& fact) { nodes_[fact.node].acked_to = NodeId(); }
  void on(const event::Corrupted& frame) {
    peers_[frame.peer][frame.node].corrupted_at = now();
    peers_[frame.peer][frame.node].has_bad_head |=
        last_frame_bytes_ < std::ranges::max(kTappedHeads);
  }
  void on(const event::WentDown& down) { peers_[down.node] = {}; }
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    peers_[fact.node][fact.peer].connected_at = now();
  }
  void on(const event::Decided<FactKind::peer_gone>& fact) {
    peers_[fact.node][fact.peer].connected_at = Time::never();
  }
  void on(const event::Decided<FactKind::started>& fact) {
    OfNode& of = nodes_[fact.node];
    of.started_at = now();
    of.asks = evidence_->is(kFixedLeader) && fact.node == kLeader;
    of.trusts_tail_since = of.asks ? Time::never() : now();
  }
  void on(const event::Decided<FactKind::generation_entered>& fact) {
    OfNode& of = nodes_[fact.node];
    if (std::exchange(of.asks, false)) of.trusts_tail_since = of.healed_at = now();
  }
  void on(const event::Decided<FactKind::doubt_begun>& fact) {
    nodes_[fact.node].trusts_tail_since = Time::never();
    nodes_[fact.node].asks = false;
  }
  void on(const event::Decided<FactKind::doubt_ended>& fact) {
    nodes_[fact.node].trusts_tail_since = nodes_[fact.node].healed_at = now();
  }
  void on(const event::Decided<FactKind::elected>& fact) {
    nodes_[fact.node].elected_at = now();
    nodes_[fact.node].elected_in = Generation(fact.a);
  }

 private:
  struct OfNode {
    Time started_at, healed_at, elected_at, trusts_tail_since;
    Generation elected_in;
    bool asks = false;  // a fixed leader without a loss has yet to begin its generation
    NodeId acked_to;    // none: its last ack was not a success, or it has campaigned since
    Generation acked_in;
    Lsn acked, most_acked;
  };
  struct OfPeer {
    Time connected_at = Time::never();
    Time corrupted_at;
    bool has_bad_head = false;  // a short frame was damaged, and may look like part of a longer one
  };

  const World& world() const { return *evidence_->world; }
  Time now() const { return evidence_->now(); }

  const StoreEvidence* evidence_;
  std::size_t last_frame_bytes_ = 0;
  PerPeer<OfNode> nodes_{};
  PerPeer<PerPeer<OfPeer>> peers_{};  // by receiver and sender
};

}  // namespace quorate::sim
