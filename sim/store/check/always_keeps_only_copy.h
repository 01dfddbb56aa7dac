// Checks when a node would remove the bytes that it has saved from behind a break of its log. The
// simulated disk has no such file, so the check asks the node after each turn, as a full disk
// would.
//
// S37: A node that has not yet got back the records that it lost removes their saved copy only if,
// since its start, a leader whose log is on a quorum has sent it records, or a leader its snapshot.
#pragma once

#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysKeepsOnlyCopy : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_keeps_only_copy", "S37", kAnyLeader,
      "what was saved from a corrupted log stays until a leader's log replaces it"};

  void on(const event::Started& started) {
    const NodeSet node = bit(started.node);
    replaced_ &= ~node;
    on_quorum_ &= ~node;
    // The logs of a scenario with `first_lsn` begin with committed records.
    if (!evidence().servers->base().is_none()) on_quorum_ |= node;
  }
  void on(const event::Decided<FactKind::quorum_reached>& fact) { on_quorum_ |= bit(fact.node); }
  void on(const event::Said& said) {
    if (said.is(TappedKind::ship)) shipped_to_[said.node] |= bit(said.peer);
    if (said.is(TappedKind::chunk)) replaced_ |= bit(said.peer);
  }

  // A turn's facts are reported after its frames.
  void on(const event::TurnOver& turn) {
    const NodeSet followers = std::exchange(shipped_to_[turn.node], 0);
    if (contains(on_quorum_, turn.node)) replaced_ |= followers;
    if (contains(evidence().bit_flipped & ~replaced_, turn.node)) [[unlikely]]
      ask(turn.node);
  }

 private:
  [[gnu::noinline]] void ask(NodeId id) const {
    const Node* node = running_on(id);
    if (node != nullptr && node->doubt().lasts() && node->replaces_lost_records())
      near_miss("{} would remove the copy of its lost records before a leader replaces them", id);
  }

  NodeSet on_quorum_ = 0;  // the nodes that have committed a record as leader, since their start
  NodeSet replaced_ = 0;
  PerPeer<NodeSet> shipped_to_{};  // in the leader's current turn
};

}  // namespace quorate::sim
