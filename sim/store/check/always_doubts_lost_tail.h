// Watches a node whose disk has lost a record on which a commit rests. The simulator knows that
// from its ledger, whatever the node believes. The loss does harm only if the other copies are
// unreachable at just the right moment, so each risky step is checked directly, and a copy of the
// node is also put through a MockElection.
//
// S30: While a node lacks a record that it has helped to commit, it gives no full vote, and decides
// no election from which another node is missing. A fixed leader that has lost a confirmed write
// begins no generation before it has heard from an intact member of every quorum. A first start
// waits for all nodes, or with a fixed leader for as many as a corrupted minority makes necessary.
#pragma once

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/store/check/mock_election.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysDoubtsLostTail : public Diagnostic {
 public:
  static constexpr About kAbout{"always_doubts_lost_tail", "S30", kAnyLeader,
                                "a node that has lost the end of its log does not decide alone"};

  void on(const event::Said& said) {
    if (said.is(TappedKind::vote)) count(said.node, said.peer, said.frame);
    if (said.is(TappedKind::hello) && lacks_write_ && !lacks_write(said.node))
      greeted_intact_ |= bit(said.node);
  }

  // ---- with elections

  void on(const event::Decided<FactKind::elected>& fact) const {
    const Election& election = elections_[fact.node];
    if (election.generation != Generation(fact.a) ||
        1 + std::popcount(election.answers) == std::ssize(evidence().nodes))
      return;
    const int own = lost_by(fact.node).is_none() ? 1 : 0;
    if (const int intact = own + std::popcount(election.intact);
        intact < evidence().quorum && (own == 0 || election.intact != election.answers))
      near_miss("{} was elected by a node that has lost the end of its log, in another's absence",
                fact.node);
  }

  // These steps may change how a node votes.
  void on(const event::Decided<FactKind::started>& fact) {
    is_due_ |= bit(fact.node);
    heard_by_[fact.node] = bit(fact.node);
  }
  void on(const event::Decided<FactKind::doubt_ended>& fact) {
    is_due_ |= bit(fact.node);
    if (static_cast<DoubtEnd>(fact.a) != DoubtEnd::new_cluster) return;
    if (const NodeSet unheard = world().nodes() & ~heard_by_[fact.node]; unheard != 0)
      near_miss("{} takes its cluster for new, although it has not heard from {}", fact.node,
                first_of(unheard));
  }
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    heard_by_[fact.node] |= bit(fact.peer);
  }
  void on(const event::TurnOver& turn) {
    if (contains(is_due_, turn.node)) [[unlikely]]
      ask_copy(turn.node);
  }

  // ---- with a fixed leader

  void on(const event::Started& started) {
    if (!evidence().is(kFixedLeader) || started.node != kLeader) return;
    lacks_write_ = lacks_write(kLeader);
    greeted_intact_ = 0;
    is_in_doubt_ = false;
  }
  void on(const event::Decided<FactKind::doubt_begun>& fact) {
    is_in_doubt_ |= fact.node == kLeader;
  }
  void on(const event::Damaged& damage) { on(event::Started{damage.node}); }
  void on(const event::Decided<FactKind::generation_entered>& fact) {
    if (fact.node != kLeader || !evidence().is(kFixedLeader)) return;
    if (std::exchange(is_in_doubt_, false)) count_followers();
    if (!std::exchange(lacks_write_, false)) return;
    const auto witnesses = std::ranges::count_if(evidence().nodes, [this](NodeId peer) {
      // A follower may be damaged, and even start again, while its hello or its records are on
      // their way.
      const bool had_lost_it = !contains(greeted_intact_, peer) && lacks_write(peer) &&
                               log(peer).holds(evidence().ok_lsn, evidence().ok_chain);
      return health().knows_since(kLeader, peer) <= now() && !had_lost_it;
    });
    if (std::ssize(evidence().nodes) - witnesses >= evidence().quorum)
      near_miss("the leader had lost {}, but goes on before it has heard from every quorum",
                evidence().ok_lsn);
  }

 private:
  struct Election {
    Generation generation;
    NodeSet answers = 0;
    NodeSet intact = 0;  // Those of `answers` that had lost nothing.
  };

  // With elections: returns a committed record that the node has had and now lacks, or none.
  Lsn lost_by(NodeId node) const {
    if (!contains(evidence().bit_flipped, node)) return {};
    const Lsn held = ledger().last_committed_by(node);
    return held <= log(node).left_by_crash() && ledger().all_in(log(node), held) ? Lsn() : held;
  }
  // With a fixed leader: whether the node's log lacks the last write that was answered OK.
  bool lacks_write(NodeId node) const {
    return !evidence().ok_lsn.is_none() && !log(node).has(evidence().ok_lsn, evidence().ok_chain);
  }

  // The absent followers, and a corrupted minority of the nodes, must not make up a quorum.
  void count_followers() const {
    const int absent = std::popcount(world().nodes() & ~heard_by_[kLeader]);
    const int minority = (static_cast<int>(world().node_count()) - 1) / 2;
    if (absent > 0 && absent + minority >= evidence().quorum)
      near_miss("the leader is in doubt, but begins a generation without {} of its followers",
                absent);
  }

  [[gnu::noinline]] void count(NodeId voter, NodeId candidate, const TappedFrame& vote) {
    const Lsn lost = lost_by(voter);
    if (vote.is_full_vote && !lost.is_none())
      near_miss("{} gave {} a full vote, although it has lost {}, which was committed", voter,
                candidate, lost);
    Election& election = elections_[candidate];
    if (vote.is_pre || vote.proposed < election.generation) return;
    if (vote.proposed > election.generation) election = {vote.proposed};
    election.answers |= bit(voter);
    if (lost.is_none()) election.intact |= bit(voter);
  }

  [[gnu::noinline]] void ask_copy(NodeId node) {
    is_due_ &= ~bit(node);
    if (!evidence().is(kElectedLeader) || world().node_count() == 1) return;
    const Lsn lost = lost_by(node);
    if (lost.is_none() || running_on(node) == nullptr || driver_on(node)->halted()) return;
    if (MockElection(evidence(), node).gives_full_vote())
      near_miss("{} would give a full vote, although it has lost {}, which was committed", node,
                lost);
  }

  PerPeer<Election> elections_{};
  NodeSet greeted_intact_ = 0;   // Those that had the write when they said hello to this leader.
  PerPeer<NodeSet> heard_by_{};  // The node itself, and whose hellos its process has received.
  NodeSet is_due_ = 0;
  bool is_in_doubt_ = false;  // The fixed leader is, and has begun no generation yet.
  bool lacks_write_ = false;  // The fixed leader did at its start, and has begun no generation yet.
};

}  // namespace quorate::sim
