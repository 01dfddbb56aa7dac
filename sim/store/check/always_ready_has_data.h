// Compares what INFO would tell an operator with the acks that the node has sent, in all its lives.
// A wrong `loading:0` loses a write only if the other disks are replaced soon after.
//
// S35: While INFO shows `loading:0`, a node has every committed record that it has acknowledged,
// also on an earlier disk. The ack of a record that is not yet committed no longer counts once a
// fixed leader has met the node without that record.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysReadyHasData : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_ready_has_data", "S35", kAnyLeader,
      "a node shows loading:0 only with every committed record that it has acknowledged"};

  void on(const event::Said& said) {
    if (!said.acknowledges()) return;
    Acks& acks = acks_[said.node];
    if (said.frame.generation != acks.generation) close(said.node);
    acks.generation = said.frame.generation;
    acks.open = std::max(acks.open, said.frame.lsn);
  }
  // A fixed leader counts no ack that was sent to an earlier process, or before the last hello.
  void on(const event::WentDown& down) {
    if (!evidence().is(kFixedLeader) || down.node != kLeader) return;
    for (const NodeId node : evidence().nodes) close(node);
  }
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    if (evidence().is(kFixedLeader) && fact.node == kLeader) close(fact.peer);
  }
  // An elected leader sends no ack, but counts its own copy.
  void on(const event::Damaged& damage) {
    Lsn& committed = acks_[damage.node].committed;
    if (evidence().is(kElectedLeader))
      committed = std::max(committed, ledger().last_committed_by(damage.node));
  }

  void on(const event::TurnOver& turn) const {
    if (contains(evidence().bit_flipped, turn.node)) [[unlikely]]
      compare(turn.node);
  }

 private:
  struct Acks {
    Generation generation;
    Lsn open;       // The highest LSN that the node has acknowledged in `generation`.
    Lsn committed;  // The last committed record that its earlier acks cover.
  };

  // Returns the last committed record that the node has acknowledged.
  Lsn acknowledged_by(NodeId node) const {
    const Acks& acks = acks_[node];
    Lsn committed;
    if (evidence().is(kElectedLeader))
      committed = ledger().committed_before(acks.generation.next());
    else if (node == kLeader)
      return evidence().ok_lsn;
    else if (acks.generation == log(kLeader).generation())
      committed = evidence().ok_lsn;
    return std::max(acks.committed, std::min(acks.open, committed));
  }
  [[gnu::noinline]] void close(NodeId node) { acks_[node] = {{}, {}, acknowledged_by(node)}; }

  [[gnu::noinline]] void compare(NodeId node) const {
    const Node* running = running_on(node);
    if (running == nullptr || running->is_loading() || world().is_cut_short(node)) return;
    if (const Lsn lsn = acknowledged_by(node); log(node).durable_lsn() < lsn)
      near_miss("{} shows loading:0 without {}, which it had acknowledged and which is committed",
                node, lsn);
  }

  PerPeer<Acks> acks_{};
};

}  // namespace quorate::sim
