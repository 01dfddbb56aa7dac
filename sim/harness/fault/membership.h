// Simulates a cluster's operator. Tracks the membership changes requested so far, and decides which
// ones may come next and how many nodes the cluster can lose.
//
// The operator never learns whether an action succeeded, so it assumes the worst: a live node that
// it tried to remove is no longer a voter, and a dead node that it tried to add or remove is one. A
// run is "within budget" if, even then, the live voters are a majority within each role.
//
// To stay within budget, the simulator may restart a crashed node after 1 s, or skip a random
// fault.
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

  // Draws the node that `action` is about. The node suits the action (see quorate/hooks.h) and
  // keeps the run within budget. Returns NodeId() if the action has no subject, and nullopt if no
  // node is suitable now.
  std::optional<NodeId> draw_subject(const World& world, std::string_view action, NodeId receiver,
                                     SubjectIs wanted, std::uint64_t bits) const;
  // Call it before asked(). Returns true if the action adds a node that has left, which the caller
  // must then start.
  bool takes_back(std::string_view action, NodeId subject);
  void asked(const World& world, std::string_view action, NodeId subject);

  // Marks `node` as permanently down or unable to vote. Returns false if that would exceed the
  // budget or Role::may_lose. If the membership is fixed and no node is damaged, the budget is not
  // checked: keeping a majority is then up to the scenario.
  bool lose(const World& world, NodeId node, bool is_damaged = false);
  // Takes back the loss of a damaged node, which runs and has recovered.
  void regain(NodeId node) {
    lost_ &= ~bit(node);
    damaged_ &= ~bit(node);
  }
  NodeSet damaged() const { return damaged_; }
  // Marks a removed node as shut down. Returns false if the cluster may still need it.
  bool retire(const World& world, NodeId node);
  // Called when `node` has halted. Returns true if it has learnt of its removal, and so stays down.
  bool leaves(const World& world, NodeId node);

  // Describes the node for a report: "spare", "joining", "joined", "removal requested" or
  // "removed". Empty for an initial member. Requests to remove the nodes in `refused` have
  // certainly failed.
  std::string_view status_of(const World& world, NodeId node, NodeSet refused) const;

  // Returns the nodes whose removal was requested, whether or not it has succeeded.
  NodeSet removed() const { return removed_; }
  NodeSet retired() const { return retired_; }
  // Returns false if a listed action left no live majority. The cluster then need not recover.
  bool is_within_budget() const { return is_within_budget_; }

 private:
  // Returns the spare or re-added nodes that are neither voters nor lost.
  NodeSet outsiders(const World& world, const Voters& voters) const;
  NodeSet suitable_subjects(const World& world, const Voters& voters, std::string_view action,
                            NodeId receiver) const;
  NodeSet possible_voters(const Voters& voters) const;
  // Returns whether a majority would remain if `lost` were lost and `removed` were removed as well.
  bool has_majority(const Voters& voters, NodeSet lost, NodeSet removed) const;

  NodeSet rejoins_;
  NodeSet added_ = 0;
  NodeSet removed_ = 0;
  NodeSet lost_ = 0;
  NodeSet retired_ = 0;  // the removed nodes that are shut down; a subset of `lost_`
  // Nodes that were added again. They stay in `removed_`, since an old removal may still take
  // effect.
  NodeSet taken_back_ = 0;
  NodeSet damaged_ = 0;
  bool is_within_budget_ = true;
};

}  // namespace quorate::sim
