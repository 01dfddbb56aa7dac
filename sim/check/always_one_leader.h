// Counts the votes on the disks when a node first acts as a leader, whatever it has counted itself.
// Of users' replicas only leads() is known.
#pragma once

#include <map>

#include "sim/check/check.h"

namespace quorate::sim {

class AlwaysOneLeader : public Check {
 public:
  static constexpr About kAbout{"always_one_leader", "S12", kElectedLeader | kGuests,
                                "no two nodes lead in one generation (term)"};

  void on(const event::Said& said) {
    if (said.leads() && said.frame.generation != led_[said.node])
      leads(said.node, said.frame.generation);
  }

  void on(const event::TurnOver& turn) {
    if (!evidence().is(kGuests)) return;
    const Generation term = world().leads(turn.node);
    if (!term.is_none() && term != led_[turn.node]) leads(turn.node, term);
  }

 private:
  [[gnu::noinline]] void leads(NodeId node, Generation generation) {
    led_[node] = generation;
    const auto [leader, is_new] = leaders_.try_emplace(generation, node);
    if (leader->second != node)
      violate("{} leads {}, but {} is the leader of that generation", node, generation,
              leader->second);
    if (!is_new || evidence().is(kGuests)) return;
    int votes = 0;
    for (const NodeId voter : evidence().nodes)
      votes += log(voter).has_vote(generation, node) ? 1 : 0;
    if (votes < evidence().quorum)
      violate("{} leads {}, but only {} of {} nodes have a vote for it on disk", node, generation,
              votes, world().node_count());
  }

  PerNode<Generation> led_{};  // last
  std::map<Generation, NodeId> leaders_;
};

}  // namespace quorate::sim
