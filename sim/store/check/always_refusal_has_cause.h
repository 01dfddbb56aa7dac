// Checks each refused attempt of a request. Otherwise a client that retries elsewhere would hide a
// node that refuses everything.
//
// S19: A node gives one of its errors only if the cause exists: `DISKFULL`, for example, only if a
// disk was full since the request arrived. This applies to each attempt, whatever the result of a
// retry.
#pragma once

#include <algorithm>
#include <string_view>

#include "sim/store/check/store_check.h"
#include "sim/store/nodes/store_manners.h"

namespace quorate::sim {

class AlwaysRefusalHasCause : public Diagnostic {
 public:
  static constexpr About kAbout{"always_refusal_has_cause", "S19", kAnyLeader,
                                "a node refuses a request only for a reason that exists"};

  void on(const event::Answered& answered) {
    if (answered.outcome != Outcome::ok) refused(answered);
  }

  void on(const event::Corrupted& frame) {
    corrupted_at_[frame.node] = corrupted_at_[frame.peer] = now();
  }
  void on(const event::Said& said) {
    if (!said.is(TappedKind::forwarded)) return;
    const Driver* driver = driver_on(said.node);
    if (driver != nullptr && driver->most_buffered() + kSocketBuffer >= kMostBytes)
      backed_up_at_[said.peer] = now();
  }
  // A leader that handles several events in one turn may serve before that turn is reported.
  void on(const event::Decided<FactKind::elected>& fact) { changed_at_[fact.node] = Time::never(); }
  void on(const event::Decided<FactKind::serving>& fact) { changed_at_[fact.node] = now(); }
  void on(const event::Decided<FactKind::leader_found>& fact) { changed_at_[fact.node] = now(); }

  // A refusal for lack of a leader is checked at the end of its turn, since only then does the node
  // report what it learned in that turn.
  void on(const event::TurnOver& turn) {
    if (const Time since = leaderless_since_[turn.node]; since != Time())
      look_for_leader(turn.node, since);
  }

 private:
  // The limit for the requests that a follower forwards, and for a leader's buffer to a follower.
  static constexpr std::size_t kMostBytes = std::size_t{1} << 20;

  [[gnu::noinline]] void refused(const event::Answered& answered) {
    const std::string_view code = answered.reply.text.substr(0, answered.reply.text.find(' '));
    const Time since = answered.exchange.reached_at;
    const auto was_full = [&](NodeId node) { return world().disk(node).full_until >= since; };
    if (code == "DISKFULL" &&
        std::none_of(evidence().nodes.begin(), evidence().nodes.end(), was_full))
      violate("{} answered DISKFULL, but no disk was full", answered.node);
    if (code == "NOSESSION" && evidence().lines.size() <= cluster_config().max_sessions)
      violate("{} answered NOSESSION, but there is room for the sessions of all clients",
              answered.node);
    if (code == "NOTLEADER" || code == "LOADING" || code == "DEPOSED")
      leaderless_since_[answered.node] = since;
    const Request& request = answered.request;
    if (code == "OLDSEQUENCE" && !ledger().has_write_after(request.session, request.sequence))
      violate("{} answered OLDSEQUENCE, but the session has no later write", answered.node);
    if (code == "ERR" && !kStoreValues.is_too_long(request))
      violate("{} refused a valid request: {}", answered.node, shown(answered.reply.text));
    if (code == "TIMEOUT") timed_out(answered.node, since);
    if (is_overload(answered.reply))
      overloaded(answered);
    else if (code == "TRYAGAIN" && corrupted_at_[answered.node] < since)
      violate("{} answered TRYAGAIN, but none of its messages was damaged", answered.node);
  }

  // A follower may relay a timeout that was measured on its leader's clock.
  void timed_out(NodeId node, Time since) const {
    for (const NodeId any : evidence().nodes)
      if (evidence().after(any, since, cluster_config().write_timeout) <= now()) return;
    violate("{} answered TIMEOUT after {} us, before the deadline by any node's clock", node,
            (now() - since).us());
  }

  void overloaded(const event::Answered& answered) const {
    const Backlog& backlog = evidence().backlog;
    const std::uint64_t others = backlog.since(answered.exchange.settled_before) - 1;
    if (others >= cluster_config().max_waits) return;
    const std::size_t record_bytes =
        backlog.largest_bytes() + record_format::kFixed + record_format::kCasFixed;
    if (evidence().is(kElectedLeader) && others > 0 && (others + 1) * record_bytes > kMostBytes)
      return;
    if (!answered.request.is_write() &&
        backed_up_at_[answered.node] >= answered.exchange.reached_at)
      return;
    violate("{} answered TRYAGAIN, but at most {} of its {} places for requests were taken",
            answered.node, others, cluster_config().max_waits);
  }

  [[gnu::noinline]] void look_for_leader(NodeId node, Time since) {
    leaderless_since_[node] = Time();
    const NodeId leader = running_on(node) == nullptr ? NodeId() : running_on(node)->leader();
    if (leader.is_none() || world().leads(leader).is_none() || !running_on(leader)->is_serving())
      return;
    if (changed_at_[node] >= since || changed_at_[leader] >= since) return;
    if (node == leader)
      violate("{} refused a request as if it did not serve, but it did", node);
    else if (health().knows_since(node, leader) < since)
      violate("{} refused a request for want of a leader, but it was connected to {}, which served",
              node, leader);
  }

  PerPeer<Time> changed_at_{};    // when the node last began to serve, or to follow
  PerPeer<Time> corrupted_at_{};  // when a frame from or to the node was last damaged
  PerPeer<Time> backed_up_at_{};  // when a leader with full buffers last answered the node
  // The arrival time of a request that the node refused in this turn for lack of a leader.
  PerPeer<Time> leaderless_since_{};
};

}  // namespace quorate::sim
