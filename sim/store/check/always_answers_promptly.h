// Limits the round trips and syncs that a request may take once it is the oldest on its connection.
// This finds nodes that are busy without making progress, which always_work_is_under_way misses
// since they are never idle.
//
// L5: A healthy leader that is in touch with a quorum of healthy, up-to-date followers answers
// within a few round trips and syncs, unless one of these nodes is taking a snapshot.
#pragma once

#include <vector>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysAnswersPromptly : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_answers_promptly", "L5", kAnyLeader,
      "a leader with a healthy quorum answers within a few round trips and syncs"};

  void on(const event::Decided<FactKind::serving>& fact) { leader_ = fact.node; }
  // Records that a snapshot has dropped keep the send window closed until they are acknowledged.
  void on(const event::Decided<FactKind::snapshot_taken>& fact) { upset(fact.node, now()); }
  void on(const event::Decided<FactKind::stood>& fact) { upset(fact.node, now()); }
  void on(const event::Decided<FactKind::mismatch_heard>& fact) { upset(fact.peer, now()); }
  void on(const event::Decided<FactKind::no_space_heard>& fact) {
    upset(fact.peer,
          evidence().after(fact.node, now(), cluster_config().no_space_pause) + health().round());
  }

  void on(const event::Reached& request) {
    if (!request.exchange.was_behind) begin(request.exchange.request->client);
  }
  void on(const event::Answered& answered) {
    const std::uint32_t client = answered.request.client;
    if (client < tries_.size() && now() > tries_[client].began_at + health().round())
      judge(answered, tries_[client]);
    if (answered.line.reached > answered.line.answered + 1) begin(client);
  }

 private:
  struct Try {
    Time began_at;
    NodeId leader = {};  // none: no leader was serving at `began_at`
    Lsn committed = {};
    NodeSet caught_up = 0;  // the followers that had acknowledged `committed`
  };

  void upset(NodeId node, Time until) { upset_until_[node] = std::max(upset_until_[node], until); }

  void begin(std::uint32_t client) {
    if (tries_.empty()) tries_.resize(evidence().lines.size());
    Try& next = tries_[client] = {now()};
    const Node* leader = running_on(leader_);
    if (leader == nullptr || !leader->is_serving()) return;
    next.leader = leader_;
    next.committed = leader->high_water_mark();
    for (const NodeId peer : evidence().nodes)
      next.caught_up |= health().vouches(peer, leader_, next.committed) ? bit(peer) : 0;
  }

  [[gnu::noinline]] void judge(const event::Answered& answered, const Try& tried) const {
    if (!is_owed(answered, tried)) return;
    const Duration took = answered.exchange.answered_at - tried.began_at;
    const Duration allowed = allowance(answered.node, tried);
    if (took > allowed)
      near_miss("{} took {} us to answer client {}; with its healthy quorum {} us are enough",
                answered.node, took.us(), answered.request.client + 1, allowed.us());
  }

  bool is_owed(const event::Answered& answered, const Try& tried) const {
    const NodeId leader = tried.leader;
    if (!answered.exchange.has_reached || leader.is_none() || world().leads(leader).is_none() ||
        health().leading_since(leader) > tried.began_at ||
        answered.line.blocked_until >= tried.began_at || tried.committed < log(leader).base())
      return false;
    // After a fault, allow one Health::round() for the messages that it delayed or damaged.
    const auto was_before = [&](Time since) { return since + health().round() < tried.began_at; };
    const auto is_steady = [&](NodeId node) {
      return was_before(health().healthy_since(node)) && upset_until_[node] < tried.began_at &&
             log(node).generation() == log(leader).generation() &&
             (node == leader || was_before(health().in_touch_since(node, leader)));
    };
    const auto helps = [&](NodeId node) {
      return contains(tried.caught_up, node) && is_steady(node);
    };
    return is_steady(leader) && is_steady(answered.node) &&
           1 + std::ranges::count_if(evidence().nodes, helps) >= evidence().quorum;
  }

  // Returns the time allowed: one Health::round(), one more for each window of records, a hop for
  // an earlier ack in flight, and two hops if the request is forwarded to the leader.
  Duration allowance(NodeId asked, const Try& tried) const {
    const DiskLog& own = log(tried.leader);
    const ByteCount from =
        tried.committed > own.base() ? own.record(tried.committed).end : ByteCount();
    const auto windows = static_cast<std::int64_t>((own.whole_end() - from).value() /
                                                   cluster_config().window_bytes.value());
    return (1 + windows) * health().round() + (asked == tried.leader ? 1 : 3) * health().hop();
  }

  NodeId leader_ = kLeader;      // the last node that began to serve
  PerPeer<Time> upset_until_{};  // until when the node's stream of records is interrupted
  std::vector<Try> tries_;       // by client
};

}  // namespace quorate::sim
