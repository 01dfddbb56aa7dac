// Compares each request for votes with the pre-votes that were granted on the wires.
//
// S16: A node becomes a candidate in a new generation only after a majority, including itself, has
// granted it a pre-vote. It asks at most once per election timeout.
#pragma once

#include <bit>
#include <map>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysAsksFirst : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_asks_first", "S16", kElectedLeader,
      "a node stands for election only after a majority has said that it would vote for it"};

  void on(const event::Started& started) {
    would_elect_[started.node].clear();
    may_stand_at_[started.node] = Time();
  }

  // Each campaign discards the pre-votes of the one before.
  void on(const event::Decided<FactKind::stood>& fact) {
    const Node* node = running_on(fact.node);
    if (fact.b == 0 || node == nullptr) return;
    if (now() < may_stand_at_[fact.node])
      near_miss("{} began a new campaign before its election timeout had passed", fact.node);
    const NodeConfig& own = node->config();
    const Duration timeout =
        own.stands_after > Duration() ? own.stands_after : own.election_timeout;
    may_stand_at_[fact.node] = evidence().after(fact.node, now(), timeout);
  }

  void on(const event::Said& said) {
    const Generation proposed = said.frame.proposed;
    if (said.is(TappedKind::vote) && said.frame.granted && said.frame.is_pre)
      voters(said.peer, proposed) |= bit(said.node);
    if (!said.stands()) return;
    const int would = std::popcount(bit(said.node) | voters(said.node, proposed));
    if (would < evidence().quorum)
      violate("{} stands for election in {}, but only {} of {} nodes would have voted for it",
              said.node, proposed, would, world().node_count());
  }

 private:
  [[gnu::noinline]] NodeSet& voters(NodeId candidate, Generation proposed) {
    return would_elect_[candidate][proposed];
  }

  // The pre-votes granted to each candidate. Those of earlier campaigns are kept, since a vote
  // request may leave late if its peer has not read for a long time.
  PerPeer<std::map<Generation, NodeSet>> would_elect_;
  PerPeer<Time> may_stand_at_{};
};

}  // namespace quorate::sim
