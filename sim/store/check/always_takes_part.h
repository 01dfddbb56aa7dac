// Compares each refused vote with the voter's disk. Few runs have an election after a node has
// recovered, so at the end each such node is put through a MockElection.
//
// L6: A node whose log is intact connects to its peers, and becomes a candidate when it hears no
// leader. It refuses a vote only for a reason that its disk confirms, or because it hears a leader.
//
// It also refuses a pre-vote while a slow sync of its generation or vote is under way.
#pragma once

#include <algorithm>
#include <utility>

#include "sim/store/check/mock_election.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysTakesPart : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_takes_part", "L6", kAnyLeader,
      "a node whose log is whole connects, vouches for it, votes, and stands"};

  void on(const event::Damaged& damage) { had_trouble_ |= bit(damage.node); }
  void on(const event::Decided<FactKind::disk_refused>& fact) { had_trouble_ |= bit(fact.node); }
  void on(const event::Decided<FactKind::snapshot_installed>& fact) {
    had_trouble_ |= bit(fact.node);
  }

  void on(const event::Appended& appended) {
    if (appended.added.op == Op::generation) promising_ |= bit(appended.node);
  }
  void on(const event::TurnOver& turn) {
    if (!contains(promising_, turn.node)) return;
    const Node* node = running_on(turn.node);
    if (node != nullptr && node->log().generation_is_durable()) promising_ &= ~bit(turn.node);
  }

  void on(const event::Said& said) {
    if (!said.is(TappedKind::vote_request)) return;
    Campaign& campaign = campaigns_[said.node];
    if (said.frame.proposed > campaign.proposed)
      campaign = {said.frame.proposed, said.frame.log_generation};
    campaign.last_generation = std::min(campaign.last_generation, said.frame.log_generation);
  }
  void on(const event::Decided<FactKind::vote_refused>& fact) const { judge_refusal(fact); }

  void on(const event::RunEnded& ended) const {
    if (!evidence().quorum_is_possible(ended.gone) || evidence().may_refuse_for_ever(ended.gone))
      return;
    for (const NodeId id : evidence().nodes) {
      if (!health().is_idle(id) || health().doubts_tail(id)) continue;
      const Node& node = *running_on(id);
      if (node.hello().restoring) near_miss("{} does not vouch for its log, which is whole", id);
      if (evidence().is(kElectedLeader)) look_at_connections(id);
      if (evidence().is(kElectedLeader) && contains(had_trouble_, id) && !node.leads())
        hold_election(id);
    }
  }

 private:
  struct Campaign {
    Generation proposed;
    Generation last_generation;  // the oldest log generation in the campaign's requests
  };

  [[gnu::noinline]] void judge_refusal(const event::Decided<FactKind::vote_refused>& fact) const {
    // The refusal can be checked only if the rest of the turn has not changed the voter's disk.
    const Node* voter = running_on(fact.node);
    if (voter == nullptr || health().doubts_tail(fact.node) ||
        !voter->log().is_durable(voter->log().wal().end()) ||
        has_decided(fact.node, FactKind::synced) || has_decided(fact.node, FactKind::disk_refused))
      return;
    if (const char* excuse = false_excuse(fact))
      near_miss("{} refused {} its vote as if {}", fact.node, fact.peer, excuse);
  }

  const char* false_excuse(const event::Decided<FactKind::vote_refused>& fact) const {
    const DiskLog& own = log(fact.node);
    const Generation proposed(fact.a);
    const auto is_rival = [&](NodeId node) {
      return node != fact.peer && own.has_vote(proposed, node);
    };
    const Campaign& campaign = campaigns_[fact.peer];
    switch (static_cast<VoteRefusal>(fact.b)) {
      case VoteRefusal::restoring: return "its log were damaged";
      case VoteRefusal::slow_sync:
        return contains(promising_, fact.node) ? nullptr : "its disk were still syncing";
      case VoteRefusal::voted:
        return std::ranges::any_of(evidence().nodes, is_rival) ? nullptr
                                                               : "it had voted for another";
      case VoteRefusal::older_log:
        if (campaign.proposed != proposed ||
            std::pair(campaign.last_generation, fact.lsn) <
                std::pair(own.record(own.last()).generation, own.last()))
          return nullptr;
        return "its own log were newer";
      case VoteRefusal::leader_lives: break;  // left to eventually_majority_commits
    }
    return nullptr;
  }

  // Followers need their connections to each other only for the next election.
  void look_at_connections(NodeId node) const {
    for (const NodeId peer : evidence().nodes)
      if (peer < node && health().connected_since(node, peer) > now() &&
          health().connects_by(node, peer) < now())
        near_miss("{} and {} are not connected, although nothing has kept them apart", peer, node);
  }

  [[gnu::noinline]] void hold_election(NodeId id) const {
    if (world().node_count() == 1) return;
    MockElection mock(evidence(), id);
    if (!mock.backs_candidate())
      return near_miss("{} has recovered, but would back no candidate", id);
    if (!mock.stands()) near_miss("{} has recovered, but would not stand for election", id);
    if (!mock.votes()) near_miss("{} has recovered, but would not vote", id);
  }

  NodeSet had_trouble_ = 0;  // the nodes that had damage or a full disk, or installed a snapshot
  NodeSet promising_ = 0;  // the nodes whose generation or vote was not durable as their turn began
  PerPeer<Campaign> campaigns_{};
};

}  // namespace quorate::sim
