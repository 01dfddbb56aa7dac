// Judges each refused try. A client that retries elsewhere would hide a node that refuses all.
#pragma once

#include <algorithm>
#include <string_view>

#include "sim/check/check.h"

namespace quorate::sim {

class AlwaysRefusalHasCause : public Check {
 public:
  static constexpr About kAbout{"always_refusal_has_cause", "S19", kOwnNodes,
                                "a node refuses a request only for a reason that exists"};

  void on(const event::Answered& answered) {
    if (answered.outcome != Outcome::ok) refused(answered);
  }

  // A leader that gathers may serve already in a turn that is not over, and not yet reported.
  void on(const event::Decided<FactKind::elected>& fact) { changed_at_[fact.node] = Time::never(); }
  void on(const event::Decided<FactKind::serving>& fact) { changed_at_[fact.node] = now(); }
  void on(const event::Decided<FactKind::leader_found>& fact) { changed_at_[fact.node] = now(); }
  void on(const event::Decided<FactKind::peer_connected>& fact) {
    connected_at_[fact.node][fact.peer] = now();
  }
  void on(const event::Decided<FactKind::peer_gone>& fact) {
    connected_at_[fact.node][fact.peer] = Time::never();
  }
  void on(const event::Started& started) { connected_at_[started.node].fill(Time::never()); }

  // Only now is all known that the node has learnt in the turn of its answer.
  void on(const event::TurnOver& turn) {
    if (const Time since = leaderless_since_[turn.node]; since != Time())
      look_for_leader(turn.node, since);
  }

 private:
  [[gnu::noinline]] void refused(const event::Answered& answered) {
    const std::string_view code = answered.reply.text.substr(0, answered.reply.text.find(' '));
    const Time since = answered.exchange.reached_at;
    const auto was_full = [&](NodeId node) { return world().disk(node).full_until >= since; };
    if (code == "DISKFULL" &&
        std::none_of(evidence().nodes.begin(), evidence().nodes.end(), was_full))
      violate("{} answered DISKFULL, but no disk was full", answered.node);
    if (code == "NOSESSION" && evidence().lines.size() <= world().config().max_sessions)
      violate("{} answered NOSESSION, but there is room for the sessions of all clients",
              answered.node);
    if (code == "NOTLEADER" || code == "LOADING" || code == "DEPOSED")
      leaderless_since_[answered.node] = since;
  }

  [[gnu::noinline]] void look_for_leader(NodeId node, Time since) {
    leaderless_since_[node] = Time();
    const NodeId leader =
        evidence().running(node) == nullptr ? NodeId() : evidence().running(node)->leader();
    if (leader.is_none() || world().leads(leader).is_none() ||
        !evidence().running(leader)->is_serving())
      return;
    if (changed_at_[node] >= since || changed_at_[leader] >= since) return;
    if (node == leader)
      violate("{} refused a request as if it did not serve, but it did", node);
    else if (connected_at_[node][leader] < since)
      violate("{} refused a request for want of a leader, but it was connected to {}, which served",
              node, leader);
  }

  PerNode<Time> changed_at_{};  // when it last began to serve, or to follow
  PerNode<PerNode<Time>> connected_at_{};
  PerNode<Time> leaderless_since_{};  // the arrival of a request that it refused so in this turn
};

}  // namespace quorate::sim
