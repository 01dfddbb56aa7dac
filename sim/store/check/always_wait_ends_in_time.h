// Times each attempt of a request by the node's clock: from its arrival, or in a pipeline from the
// last answer before it. A paused node must answer when it resumes, and a node with a full socket
// when there is room. A node that goes down need not answer.
//
// S6: A timeout is sent exactly at the deadline; with elections it may come early. After a timeout
// in a pipeline, the next wait counts from its request's arrival. A leader handles at most 128
// requests of a connection at a time, and reads at most 1 MiB ahead. One that it has not read may
// be answered late.
#pragma once

#include <algorithm>
#include <utility>

#include "sim/store/check/store_check.h"
#include "sim/support/text/words.h"

namespace quorate::sim {

class AlwaysWaitEndsInTime : public Guarantee {
 public:
  static constexpr About kAbout{"always_wait_ends_in_time", "S6", kAnyLeader,
                                "a request is answered by its deadline, to the microsecond"};

  void on(const event::Answered& answered) const {
    const Time at = answered.exchange.answered_at;
    const Time deadline = at <= answered.deadline
                              ? answered.deadline
                              : last_deadline(answered.node, answered.line, answered.exchange);
    Time latest = std::max(deadline, world().paused_until(answered.node));
    if (answered.line.blocked_since <= latest)
      latest = std::max(latest, answered.line.blocked_until);
    if (at > latest && is_timed(answered.exchange))
      report(violation("a request was answered {} us after its deadline", (at - deadline).us()),
             answered.node, answered.request, answered.exchange, deadline);
    // With elections a timeout may come early: the leader may be deposed, or a follower may relay a
    // timeout that was measured on the leader's clock.
    if (answered.outcome == Outcome::timeout && at < answered.deadline &&
        evidence().is(kFixedLeader))
      report(violation("a request was answered with a timeout {} us before its deadline",
                       (answered.deadline - at).us()),
             answered.node, answered.request, answered.exchange, answered.deadline);
  }

  void on(const event::ExchangeEnded& ended) const {
    const ClientLine& line = evidence().lines[ended.request.client];
    const NodeId node = line.node;
    if (ended.unanswered == nullptr || !is_timed(*ended.unanswered) || node.is_none() ||
        contains(evidence().starting, node))
      return;
    const Time deadline = last_deadline(node, line, *ended.unanswered);
    if (!line.is_blocked &&
        std::min(now(), line.closed_at) > std::max(deadline, world().paused_until(node)))
      report(violation("{} has not answered client {}, whose deadline passed {} us ago", node,
                       ended.request.client + 1, (now() - deadline).us()),
             node, ended.request, *ended.unanswered, deadline);
  }

 private:
  Time last_deadline(NodeId node, const ClientLine& line, const Exchange& exchange) const {
    return evidence().after(node, line.last_restart(exchange), cluster_config().write_timeout);
  }

  // Adds the request, its arrival and its deadline.
  [[gnu::cold, gnu::noinline]] void report(Violated violated, NodeId node, const Request& request,
                                           const Exchange& exchange, Time deadline) const {
    if (!exchange.lsn.is_none()) violated.subject = format("{}", exchange.lsn);
    violated.detail = format("{} {} of client-{}{} reached {} at {}, so its deadline was {}",
                             verb_of(request), shown(request.key), request.client + 1,
                             violated.subject.empty() ? "" : " (" + violated.subject + ')', node,
                             reports::virtual_time(exchange.reached_at.us()),
                             reports::virtual_time(deadline.us()));
    violated.requests = {request.number};
    violated.nodes = bit(node);
    violated.deadline = deadline;
    verdict().violate(std::move(violated));
  }

  static bool is_timed(const Exchange& exchange) {
    return exchange.has_reached && !exchange.may_be_unread;
  }
};

}  // namespace quorate::sim
