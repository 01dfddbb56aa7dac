// Compares the terms in which the nodes say that they lead.
#pragma once

#include <map>

#include "sim/check/check.h"

namespace quorate::sim {

class AlwaysOneLeader : public Check {
 public:
  static constexpr About kAbout{"always_one_leader", "S12", kAnyLeader,
                                "no two nodes lead in one generation (term)"};

  void on(const event::TurnOver& turn) {
    const Generation term = world().leads(turn.node);
    if (term.is_none()) return;
    const NodeId first = leaders_.try_emplace(term, turn.node).first->second;
    if (first != turn.node)
      violate("{} leads {}, but {} is the leader of that generation", turn.node, term, first);
  }

 private:
  std::map<Generation, NodeId> leaders_;
};

}  // namespace quorate::sim
