// Checks that each closed connection has a cause. Nodes reconnect and continue, so a frame that is
// encoded or decoded wrongly would otherwise only cost time.
//
// S20: A node never reports damage in a frame that arrived intact, and does not close a working
// connection without a reason.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysHearsSoundPeers : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_hears_sound_peers", "S20", kAnyLeader,
      "a node neither rejects a sound peer's frames nor hangs up on them"};

  void on(const event::Corrupted& frame) { corrupted_from_[frame.peer] |= bit(frame.node); }
  void on(const event::Decided<FactKind::record_damaged>& fact) const {
    finds_damage(fact.node, fact.peer);
  }
  void on(const event::Decided<FactKind::frame_damaged>& fact) {
    finds_damage(fact.node, fact.peer);
    explain(fact.node, fact.peer);
  }

  void on(const event::Forged& frame) { forged_ |= bit(frame.node); }
  void on(const event::HungUp& hung_up) {
    unexplained_[hung_up.node] |= bit(hung_up.peer) & ~forged_;
  }
  void on(const event::Decided<FactKind::peer_silent>& fact) { explain(fact.node, fact.peer); }
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    explain(fact.node, fact.peer);
    // A fixed leader without a log learns its origin, and has the earlier followers reconnect.
    if (evidence().is(kFixedLeader) && fact.node == kLeader && log(kLeader).last().is_none() &&
        contains(evidence().bit_flipped, kLeader))
      explain(fact.node, NodeId());
  }
  void on(const event::Decided<FactKind::stale_refused>& fact) { explain(fact.node, fact.peer); }
  // The node may refuse a peer's new connection in the turn in which the old one ends by itself.
  void on(const event::Decided<FactKind::place_taken>& fact) { explain(fact.node, fact.peer); }
  void on(const event::ForeignerSaid& said) { foreigners_ |= bit(said.node); }
  void on(const event::Decided<FactKind::foreign_cluster>& fact) {
    if (contains(foreigners_, fact.peer)) explain(fact.node, fact.peer);
  }
  void on(const event::Decided<FactKind::disk_refused>& fact) { explain(fact.node, NodeId()); }
  // A fixed leader may hang up when it overtakes a generation that damage has left on a follower.
  void on(const event::Decided<FactKind::generation_entered>& fact) {
    if (evidence().is(kFixedLeader) && fact.node == kLeader && evidence().bit_flipped != 0)
      explain(fact.node, NodeId());
  }
  // A fixed leader's follower connects again, once, when its mark says that it is catching up.
  void on(const event::Decided<FactKind::fell_behind>& fact) {
    if (evidence().is(kFixedLeader) && fact.node != kLeader) reconnects_ |= bit(fact.node);
  }
  void on(const event::Decided<FactKind::peer_gone>& fact) {
    gone_[fact.node] |= unexplained_[fact.node] & bit(fact.peer);
  }
  void on(const event::Started& started) {
    explain(started.node, NodeId());
    reconnects_ &= ~bit(started.node);
  }

  void on(const event::TurnOver& turn) {
    if (unexplained_[turn.node] != 0) judge(turn.node);
  }

 private:
  // A connection without a hello belongs to no peer yet, and may be closed to make room.
  [[gnu::cold]] void judge(NodeId node) {
    const bool stops = driver_on(node) != nullptr && driver_on(node)->halted();
    if (contains(reconnects_, node) && gone_[node] != 0) {
      reconnects_ &= ~bit(node);
      explain(node, kLeader);
    }
    for (const NodeId peer : evidence().nodes)
      if (!stops && contains(unexplained_[node] & gone_[node], peer))
        violate("{} hung up on {}, which was not silent{}", node, peer,
                contains(corrupted_from_[node], peer) ? ", without reporting any corruption"
                                                      : " and whose frames had arrived intact");
    explain(node, NodeId());
  }

  // Returns all nodes if `peer` is none, which means an unknown peer or every peer.
  static NodeSet set_of(NodeId peer) { return peer.is_none() ? ~NodeSet() : bit(peer); }
  void explain(NodeId node, NodeId peer) {
    unexplained_[node] &= ~set_of(peer);
    gone_[node] &= ~set_of(peer);
  }
  void finds_damage(NodeId node, NodeId peer) const {
    if ((corrupted_from_[node] & set_of(peer)) == 0)
      violate("{} took a frame for damaged that had arrived as it was sent", node);
  }

  NodeSet forged_ = 0;
  NodeSet reconnects_ = 0;
  NodeSet foreigners_ = 0;  // the nodes that have run on the folder of another cluster
  PerPeer<NodeSet> corrupted_from_{};
  PerPeer<NodeSet> unexplained_{};  // the peers that the node has hung up on in this turn
  PerPeer<NodeSet> gone_{};         // those of `unexplained_` for which it has reported peer_gone
};

}  // namespace quorate::sim
