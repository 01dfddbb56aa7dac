// Watches a node whose disk has lost the end of its log. The loss does harm only if the other copy
// is unreachable at just the right moment, so each risky step is checked directly.
//
// S30: Until it has caught up with a leader, a node that has lost its tail decides no election from
// which another node is missing, and backs no leader before it has heard from each of its peers. A
// fixed leader takes no generation before it has heard from a quorum.
#pragma once

#include <bit>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysDoubtsLostTail : public Diagnostic {
 public:
  static constexpr About kAbout{"always_doubts_lost_tail", "S30", kAnyLeader,
                                "a node that has lost the end of its log does not decide alone"};

  void on(const event::Started& started) { heard_[started.node] = 0; }
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    heard_[fact.node] |= bit(fact.peer);
  }

  void on(const event::Decided<FactKind::ack_sent>& fact) const {
    if (log(fact.node).has_lost_tail() && evidence().is(kElectedLeader) &&
        static_cast<AckStatus>(fact.a) == AckStatus::success &&
        known_to(fact.node) < std::ssize(evidence().nodes))
      near_miss("{} has lost the end of its log, but backs {} before it has heard from all nodes",
                fact.node, fact.peer);
  }

  void on(const event::Decided<FactKind::generation_entered>& fact) const {
    if (evidence().is(kFixedLeader) && fact.node == kLeader && log(kLeader).has_lost_tail() &&
        known_to(kLeader) < evidence().quorum)
      near_miss("the leader has lost the end of its log, but goes on without asking its followers");
  }

  void on(const event::Said& said) {
    if (said.is(TappedKind::vote) && !said.frame.is_pre) count(said.node, said.peer, said.frame);
  }
  void on(const event::Decided<FactKind::elected>& fact) const {
    const Election& election = elections_[fact.node];
    if (election.generation != Generation(fact.a) ||
        1 + std::popcount(election.answers) == std::ssize(evidence().nodes))
      return;
    const int own = log(fact.node).has_lost_tail() ? 0 : 1;
    if (const int intact = own + std::popcount(election.intact);
        intact < evidence().quorum && (own == 0 || election.intact != election.answers))
      near_miss("{} was elected by a node that has lost the end of its log, in another's absence",
                fact.node);
  }

 private:
  struct Election {
    Generation generation;
    NodeSet answers = 0;
    NodeSet intact = 0;  // Those of `answers` that had lost nothing.
  };

  int known_to(NodeId node) const { return 1 + std::popcount(heard_[node]); }

  [[gnu::noinline]] void count(NodeId voter, NodeId candidate, const TappedFrame& vote) {
    Election& election = elections_[candidate];
    if (vote.proposed < election.generation) return;
    if (vote.proposed > election.generation) election = {vote.proposed};
    election.answers |= bit(voter);
    // Checks see a turn's frames before its Decided events. So a voter that has recovered its log
    // in this turn (doubt_ended) may still be marked as having lost its tail.
    if (!log(voter).has_lost_tail() || has_decided(voter, FactKind::doubt_ended))
      election.intact |= bit(voter);
  }

  PerPeer<NodeSet> heard_{};  // The peers whose hello the node has received since its start.
  PerPeer<Election> elections_{};
};

}  // namespace quorate::sim
