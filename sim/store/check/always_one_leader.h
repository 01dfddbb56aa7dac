// Counts the votes on the disks when a node first acts as a leader, ignoring the node's own count.
#pragma once

#include <map>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysOneLeaderByVotes : public Guarantee {
 public:
  static constexpr About kAbout{"always_one_leader", "S12", kElectedLeader,
                                "no two nodes lead in one generation (term)"};

  void on(const event::Said& said) {
    if (said.leads() && said.frame.generation != led_[said.node])
      leads(said.node, said.frame.generation);
  }

 private:
  [[gnu::noinline]] void leads(NodeId node, Generation generation) {
    led_[node] = generation;
    const auto [leader, is_new] = leaders_.try_emplace(generation, node);
    if (leader->second != node)
      violate_by_elections(violation("{} leads {}, but {} is the leader of that generation", node,
                                     generation, leader->second),
                           generation.value());
    if (!is_new) return;
    int votes = 0;
    for (const NodeId voter : evidence().nodes)
      votes += log(voter).has_vote(generation, node) ? 1 : 0;
    if (votes < evidence().quorum)
      violate_by_elections(
          violation("{} leads {}, but only {} of {} nodes have a vote for it on disk", node,
                    generation, votes, world().node_count()),
          generation.value());
  }

  PerPeer<Generation> led_{};  // the last generation that each node has led
  std::map<Generation, NodeId> leaders_;
};

}  // namespace quorate::sim
