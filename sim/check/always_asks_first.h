// Compares each request for votes with the pre-votes that were granted on the wires.
#pragma once

#include <bit>
#include <map>

#include "sim/check/check.h"

namespace quorate::sim {

class AlwaysAsksFirst : public Check {
 public:
  static constexpr About kAbout{
      "always_asks_first", "S16", kElectedLeader,
      "a node stands for election only after a majority has said that it would vote for it"};

  void on(const event::Started& started) { would_elect_[started.node].clear(); }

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

  // Of all its campaigns: a request may leave late, to a peer that has not read for long.
  PerNode<std::map<Generation, NodeSet>> would_elect_;
};

}  // namespace quorate::sim
