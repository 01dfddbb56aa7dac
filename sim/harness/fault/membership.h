// The operator of a run: which changes of members it has asked for, which ones it may ask for next,
// and how many nodes the cluster can lose.
//
// It never learns whether an action has succeeded, so it assumes the worst: that every node it has
// tried to remove is out if alive, and that every node it has tried to add or remove is in if dead.
// The budget is that the live voters are a majority even then, within each role.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/harness/world/voters.h"

namespace quorate::sim {

class Membership {
 public:
  // `rejoins`: the nodes that may be added again when they have left.
  explicit Membership(NodeSet rejoins = 0) : rejoins_(rejoins) {}

  // The subject of that action, as quorate/hooks.h describes it, and within the budget. None: the
  // action has no subject. Nothing: no node is suitable now.
  std::optional<NodeId> draw_subject(const World& world, std::string_view action, NodeId receiver,
                                     SubjectIs wanted, std::uint64_t bits) const;
  // Before asked(). True: the action adds a node that has left, which must now be started.
  bool takes_back(std::string_view action, NodeId subject);
  void asked(const World& world, std::string_view action, NodeId subject);

  // The node is to be down for good, or unable to vote. False: the budget forbids it. Where all
  // nodes vote and none is damaged, the budget is the scenario's concern, or Role::may_lose.
  bool lose(const World& world, NodeId node, bool is_damaged = false);
  // A removed node is to be shut down. False: it may still be needed.
  bool retire(const World& world, NodeId node);
  // A node has halted. True: it has learnt of its removal, and so stays down.
  bool leaves(const World& world, NodeId node);

  // As far as it has tried.
  NodeSet removed() const { return removed_; }
  NodeSet retired() const { return retired_; }
  // False: a listed action has left no live majority, and the cluster need not recover.
  bool is_within_budget() const { return is_within_budget_; }

 private:
  // The nodes that are neither voters nor gone, and began or came back empty.
  NodeSet outsiders(const World& world, const Voters& voters) const;
  NodeSet suitable_subjects(const World& world, const Voters& voters, std::string_view action,
                            NodeId receiver) const;
  NodeSet possible_voters(const Voters& voters) const;
  // If the nodes `lost` were lost as well, and the nodes `removed` removed.
  bool has_majority(const Voters& voters, NodeSet lost, NodeSet removed) const;

  NodeSet rejoins_;
  NodeSet added_ = 0;
  NodeSet removed_ = 0;
  NodeSet lost_ = 0;
  NodeSet retired_ = 0;     // of those
  NodeSet taken_back_ = 0;  // they stay in removed_, since an old removal may still take effect
  NodeSet damaged_ = 0;
  bool is_within_budget_ = true;
};

}  // namespace quorate::sim
