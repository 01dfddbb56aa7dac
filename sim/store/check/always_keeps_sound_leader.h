// Checks that there is a cause whenever a node gives up on its leader, a leader steps down, or
// either closes a connection. The cluster recovers from each of these, so a needless one would only
// cost time.
//
// L7: A node that is in touch with the leader neither becomes a candidate nor supports one,
// and a leader steps down only for a cause. A follower does depose a leader that has been unable to
// commit, once another node asks for votes. If no election succeeds then, reads stop too.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysKeepsSoundLeader : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_keeps_sound_leader", "L7", kAnyLeader,
      "a leader and the followers that are in touch with it do not give up on each other"};

  void on(const event::Decided<FactKind::stood>& fact) const {
    if (fact.b == kAsksFirst) turns_away(fact.node, "stood for election");
  }
  void on(const event::Decided<FactKind::vote_given>& fact) const {
    if (fact.b == kAsksFirst) turns_away(fact.node, "backed a candidate");
  }

  void on(const event::Decided<FactKind::leader_stalled>& fact) const {
    if (world().leads(fact.peer).is_none() ||
        world().disk(fact.peer).full_until >= health().leading_since(fact.peer))
      return;
    if (fact.lsn >= log(fact.peer).last())
      near_miss("{} gave up on {}, which had committed its whole log", fact.node, fact.peer);
  }

  void on(const event::Decided<FactKind::adoption_begun>& fact) { source_[fact.node] = fact.peer; }
  void on(const event::Decided<FactKind::elected>& /*fact*/) { ++elections_; }
  void on(const event::Decided<FactKind::stepped_down>& fact) const {
    const NodeId leader = fact.node;
    const auto reason = static_cast<StepDown>(fact.b);
    if ((reason == StepDown::disk_full || reason == StepDown::handed_over) &&
        world().disk(leader).full_until < health().leading_since(leader))
      near_miss("{} stepped down for want of room, but its disk was not full", leader);
    if (reason == StepDown::no_log) gives_up_adoption(leader, Generation(fact.a));
    if (reason != StepDown::no_majority) return;
    const Duration timeout = health().on_clock(leader, config_of(leader).election_timeout);
    const auto answers = [&](NodeId peer) {
      return health().trusts_tail_since(peer) < now() + -1 * timeout &&
             have_talked(leader, peer, timeout);
    };
    if (1 + std::ranges::count_if(evidence().nodes, answers) >= evidence().quorum)
      near_miss("{} stepped down, although a majority was in touch with it", leader);
  }

  void on(const event::Decided<FactKind::peer_silent>& fact) const {
    const Time since =
        std::max(health().in_touch_since(fact.node, fact.peer), health().healthy_since(fact.peer));
    if (since < now() &&
        since + health().on_clock(fact.node, cluster_config().peer_silence) < now() &&
        health().connections_last())
      near_miss("{} took {} for dead, although nothing had come between them", fact.node,
                fact.peer);
  }

 private:
  static constexpr std::uint64_t kAsksFirst = 1;  // the value of Fact::b for a pre-vote

  [[gnu::noinline]] void turns_away(NodeId node, const char* deed) const {
    const NodeId leader = world().who_leads();
    if (leader.is_none()) return;
    const NodeConfig& config = config_of(node);
    Duration timeout = config.election_timeout;
    if (config.stands_after > Duration()) timeout = std::min(timeout, config.stands_after);
    if (leader == node ? health().leading_since(node) < now()
                       : have_talked(leader, node, health().on_clock(node, timeout)))
      near_miss("{} {}, although {} led and was in touch with it", node, deed, leader);
  }

  // Finding where two logs agree may take one round trip per past election.
  [[gnu::noinline]] void gives_up_adoption(NodeId leader, Generation generation) const {
    const NodeId source = source_[leader];
    const Duration timeout = health().on_clock(leader, config_of(leader).election_timeout);
    const Time since = std::max({health().in_touch_since(leader, source),
                                 health().healthy_since(leader), health().healthy_since(source)});
    if (since < health().leading_since(leader) + -1 * timeout &&
        (2 + elections_) * health().round() < timeout && log(source).generation() == generation)
      near_miss("{} stepped down for want of the log of {}, which was in touch with it", leader,
                source);
  }

  // Whether a heartbeat and its answer must have got through, less than `timeout` ago.
  [[gnu::noinline]] bool have_talked(NodeId leader, NodeId peer, Duration timeout) const {
    const Duration span =
        health().on_clock(leader, cluster_config().heartbeat) + 3 * health().hop();
    const Time since = std::max({health().in_touch_since(leader, peer),
                                 health().leading_since(leader), world().disk(peer).full_until});
    return span < timeout && since + span < now() &&
           log(peer).generation() == log(leader).generation();
  }

  PerPeer<NodeId> source_{};  // by leader: the node whose log it adopts
  std::int64_t elections_ = 0;
};

}  // namespace quorate::sim
