// Times each attempt of a request from its arrival, by the node's clock. A paused node must answer
// when it resumes, and a node with a full socket when there is room. A node that goes down need not
// answer.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysWaitEndsInTime : public Guarantee {
 public:
  static constexpr About kAbout{"always_wait_ends_in_time", "S6", kAnyLeader,
                                "a request is answered by its deadline, to the microsecond"};

  void on(const event::Answered& answered) const {
    const Time at = answered.exchange.answered_at;
    Time latest = std::max(answered.deadline, world().paused_until(answered.node));
    if (answered.line.blocked_since <= latest)
      latest = std::max(latest, answered.line.blocked_until);
    if (at > latest && is_timed(answered.exchange))
      violate("a request was answered {} us after its deadline", (at - answered.deadline).us());
    // With elections a timeout may come early: the leader may be deposed, or a follower may relay a
    // timeout that was measured on the leader's clock.
    if (answered.outcome == Outcome::timeout && at < answered.deadline &&
        evidence().is(kFixedLeader))
      violate("a request was answered with a timeout {} us before its deadline",
              (answered.deadline - at).us());
  }

  void on(const event::ExchangeEnded& ended) const {
    const ClientLine& line = evidence().lines[ended.request.client];
    const NodeId node = line.node;
    if (ended.unanswered == nullptr || !is_timed(*ended.unanswered) || node.is_none() ||
        contains(evidence().starting, node))
      return;
    const Time deadline = evidence().deadline(node, *ended.unanswered);
    if (!line.is_blocked &&
        std::min(now(), line.closed_at) > std::max(deadline, world().paused_until(node)))
      violate("{} has not answered client {}, whose deadline passed {} us ago", node,
              ended.request.client + 1, (now() - deadline).us());
  }

 private:
  static bool is_timed(const Exchange& exchange) {
    return exchange.has_reached && !exchange.may_be_unread;
  }
};

}  // namespace quorate::sim
