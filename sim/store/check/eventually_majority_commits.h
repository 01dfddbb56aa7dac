// Times each stall: no node serves, or the leader has a write that it can't commit or store.
//
// Elections are random and logs can be of any length, so a whole recovery has no time bound. But
// each of its steps has one: the timer restarts with a vote, a change of leader, or a node that
// catches up.
#pragma once

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class EventuallyMajorityCommits : public Diagnostic {
 public:
  static constexpr About kAbout{
      "eventually_majority_commits", "L3", kAnyLeader,
      "a healthy, connected majority commits within a few timeouts, whatever ails the rest"};

  void on(const event::Lull& /*lull*/) {
    if (now() >= look_at_) look();
  }

  void on(const event::Decided<FactKind::stood>& fact) { stood_at_[fact.node] = now(); }
  // A candidate has won its pre-vote, or has learned of a newer generation during it.
  void on(const event::Decided<FactKind::generation_entered>& fact) {
    if (now() <= stood_at_[fact.node] + health().round()) step_by(fact.node);
  }
  void on(const event::Decided<FactKind::vote_given>& fact) {
    if (fact.b == 0) reset_timers();
  }
  void on(const event::Decided<FactKind::elected>& fact) {
    have_led_ |= bit(fact.node);
    ++elections_;
    reset_timers();
  }
  void on(const event::Decided<FactKind::log_cut>& fact) { step_by(fact.node); }
  void on(const event::Decided<FactKind::snapshot_wanted>& fact) { step_by(fact.node); }
  void on(const event::Decided<FactKind::snapshot_put_off>& fact) {
    if (fact.lsn > log(fact.node).snapshot()) put_off_at_ = now();
  }

  // Only the next write shows whether a disk is still full, so each refused write is checked.
  void on(const event::Decided<FactKind::disk_refused>& fact) {
    if (fact.node != seen_.leader || now() == put_off_at_) return;
    look();
    if (seen_.leader != fact.node) return;
    // Once per election timeout, a leader asks its followers whether they have disk space.
    const Duration asks_every = health().on_clock(fact.node, config_of(fact.node).election_timeout);
    if (refused_at_ == Time::never() || !has_majority_since(refused_at_ + -1 * asks_every))
      refused_at_ = now();
    else if (now() > refused_at_ + longest_step())
      near_miss("{} has refused writes for {} ms, although a healthy majority has room", fact.node,
                (now() - refused_at_).us() / 1000);
  }

 private:
  struct Standing {
    NodeId leader;
    Lsn committed = {};
    std::uint64_t copied = 0;  // records on all disks, up to `longest_`
    friend bool operator==(const Standing&, const Standing&) = default;
  };

  void reset_timers() { stalled_at_ = refused_at_ = Time::never(); }
  void step_by(NodeId node) {
    const SimDisk& disk = world().disk(node);
    if (std::max(disk.full_until, disk.late_until) <= now()) reset_timers();
  }

  [[gnu::noinline]] void look() {
    look_at_ = now() + cluster_config().heartbeat;
    Standing standing{evidence().leader()};
    const Node* leader = standing.leader.is_none() ? nullptr : running_on(standing.leader);
    if (leader != nullptr) standing.committed = leader->high_water_mark();
    for (const NodeId node : evidence().nodes) {
      if (stalled_at_ == Time::never()) longest_ = std::max(longest_, log(node).last());
      standing.copied += std::min(log(node).durable_lsn(), longest_).value();
    }
    if (std::exchange(seen_, standing) != standing) return reset_timers();
    if (leader != nullptr && is_able(standing.leader, *leader)) {
      stalled_at_ = Time::never();
      return;
    }
    stalled_at_ = std::min(stalled_at_, now());
    const Duration limit = longest_step();
    if (now() > stalled_at_ + limit && has_majority_since(now() + -1 * limit))
      near_miss("{} for {} ms, although a {} has been healthy and connected all that time",
                leader == nullptr ? "no node has led" : "nothing has been committed",
                limit.us() / 1000, evidence().is(kFixedLeader) ? "quorum" : "majority");
  }

  bool is_able(NodeId id, const Node& leader) const {
    if (health().running_since(id) > now()) return false;
    return leader.is_serving() ? leader.high_water_mark() >= log(id).last()
                               : leader.has_long_work();
  }

  // Returns the longest time that one step takes. A follower may have to campaign twice, an
  // election timeout apart: the first time, the others have not given up on their leader yet.
  Duration longest_step() const {
    const NodeConfig& config = cluster_config();
    Duration timers = config.no_space_pause + 3 * config.heartbeat;
    if (evidence().is(kElectedLeader)) {
      Duration timeout, stands_after;
      for (const NodeId node : evidence().nodes) {
        timeout = std::max(timeout, config_of(node).election_timeout);
        stands_after = std::max(stands_after, config_of(node).stands_after);
      }
      timers = timers + timeout + 2 * std::max(2 * timeout, stands_after);
      // A leader that can send but not receive keeps its followers until it closes the connections.
      if (!seen_.leader.is_none()) timers = timers + config.peer_silence;
    }
    // Finding where two logs agree may take one round trip per past election.
    return health().on_any_clock(timers) + (4 + elections_) * health().round();
  }

  bool are_linked_since(NodeId a, NodeId b, Time since) const {
    return health().healthy_since(b) <= since &&
           std::min(health().in_touch_since(a, b), health().connects_by(a, b)) <= since;
  }

  // Returns whether the leader's messages were late, damaged or intermittent after `since`. Such a
  // leader may keep its followers without making progress.
  bool has_flickered_since(NodeId leader, Time since) const {
    const auto has_ended = [&](Time end) { return since < end && end <= now(); };
    return has_ended(health().running_since(leader)) ||
           std::ranges::any_of(evidence().nodes, [&](NodeId peer) {
             return health().on_time_since(leader, peer) > since ||
                    has_ended(health().clear_since(leader, peer));
           });
  }

  [[gnu::noinline]] bool has_majority_since(Time since) const {
    PerPeer<NodeSet> linked{};
    for (const NodeId a : evidence().nodes) {
      if (contains(have_led_, a) && has_flickered_since(a, since)) return false;
      if (health().healthy_since(a) > since) continue;
      for (const NodeId b : evidence().nodes)
        linked[a] |= a == b || are_linked_since(a, b, since) ? bit(b) : 0;
    }
    if (evidence().is(kFixedLeader)) return std::popcount(linked[kLeader]) >= evidence().quorum;
    for (NodeSet group = 1; group < NodeSet{1} << world().node_count(); ++group) {
      const auto reaches_all = [&](NodeId node) {
        return !contains(group, node) || (linked[node] & group) == group;
      };
      if (std::popcount(group) == evidence().quorum &&
          std::ranges::all_of(evidence().nodes, reaches_all))
        return true;
    }
    return false;
  }

  Time look_at_;
  Standing seen_;
  Lsn longest_;  // the end of the longest log before the stall
  Time stalled_at_ = Time::never();
  Time refused_at_ = Time::never();
  Time put_off_at_;  // when a snapshot last found no room, which is no reason to step down
  PerPeer<Time> stood_at_{};
  NodeSet have_led_ = 0;
  std::int64_t elections_ = 0;
};

}  // namespace quorate::sim
