// Compares the terms in which the nodes say that they lead.
//
// A claim is forgotten if the node crashes before what it had written by then is durable: a node
// may count its own vote as soon as it has appended it, provided that it tells nobody yet. A
// program's claim always counts, since its files are not on the world's disk.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "sim/harness/check/check.h"

namespace quorate::sim {

class AlwaysOneLeader : public Check {
 public:
  static constexpr About kAbout{"always_one_leader", "S12", kAnyLeader,
                                "no two nodes lead in one generation (term)"};

  void on(const event::TurnOver& turn) {
    synced_[turn.node] = world().disk(turn.node).durable;
    const Generation term = world().leads(turn.node);
    if (term.is_none() || std::exchange(claimed_[turn.node], term) == term) return;
    on(event::Leads{turn.node, term.value()});
  }

  [[gnu::noinline]] void on(const event::Leads& leads) {
    const auto [log, line] = leads.source;
    const Claim claim{leads.node, world().disk(leads.node).size(), std::string(line)};
    const Claim& first = claims_.try_emplace({std::string(log), leads.term}, claim).first->second;
    if (first.node == leads.node) return;
    if (line.empty())
      violate_by_elections(violation("{} leads term {}, but {} is the leader of that term",
                                     leads.node, leads.term, first.node),
                           leads.term);
    else
      violate_by_lines("two leaders in one term", format("two nodes lead in term {}", leads.term),
                       first.node, first.line, leads.node, line);
  }

  void on(const event::NodeDown& down) {
    claimed_ = {};
    std::erase_if(claims_, [&](const auto& of) {
      return of.second.node == down.node && of.second.written > synced_[down.node];
    });
  }

 private:
  struct Claim {
    NodeId node;
    ByteCount written;  // the size of the node's file at the time of the claim
    std::string line;
  };
  std::map<std::pair<std::string, std::uint64_t>, Claim> claims_;  // by log and term
  // The durable size of each node's file at its last turn. After a crash the file may be longer
  // than that, but have holes.
  PerNode<ByteCount> synced_{};
  PerNode<Generation> claimed_{};  // each node's last claim, which need not be looked up again
};

}  // namespace quorate::sim
