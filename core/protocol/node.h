// One member of the cluster, as a pure function of its value: step(now, event) -> effects.
//
// A Node has no clock, no I/O, no randomness and no global; two equal nodes that are told the same
// take the same steps. It is written without callbacks: whoever drives it performs the effects and
// tells it what came of them (env/driver.h), and a simulator can stop between any two steps.
// What must be durable first is emitted only by the step that learns that it is durable.
// How to use it: start() once, then step() for each event, TurnEnded last in each turn; perform the
// effects, appends first; call step(DeadlinePassed) when next_deadline() has come.
#pragma once

#include <limits>
#include <variant>

#include "core/protocol/candidate.h"
#include "core/protocol/election.h"
#include "core/protocol/follower.h"
#include "core/protocol/forwards.h"
#include "core/protocol/identity_guard.h"
#include "core/protocol/leader.h"
#include "core/protocol/node_state.h"
#include "core/protocol/snapshots.h"

namespace quorate {

class Node {
 public:
  // `wal` is what recovery found, all of it durable. `rules` must outlive the node and its copies.
  // Requires 1 <= config.id <= config.members <= kMaxMembers.
  Node(const NodeConfig& config, const Rules& rules, Wal wal, const WalRecovery& found);

  void start(Time now, Effects& out);
  // One of the events of effects.h.
  template <class Happened>
  void step(Time now, const Happened& happened, Effects& out) {
    if (state_.config.elects())
      step_elected(now, happened, out);
    else
      on(now, happened, out);
    state_.woken_last = now;
  }
  void step(Time now, const TurnEnded&, Effects& out) {
    if (needs_tending(state_) && state_.rules->compacts_log(leads()))
      tend_log(state_, now, transfer(), out);
    if (state_.has_long_work) take_step(now, out);
    if (auto* leader = std::get_if<Leader>(&role_)) {
      const std::size_t replies = out.replies.size();
      leader->turn_ended(state_, now, out);
      if (state_.config.elects() && out.replies.size() > replies) hand_back(now, replies, out);
    }
    if (state_.config.elects() && !state_.log.generation_is_durable())
      state_.promised_at = std::min(state_.promised_at, now);
    assert_invariants();
    state_.woken_last = now;
  }

  // When it must be told DeadlinePassed at the latest; Time::never() if it waits for nothing.
  Time next_deadline() const { return state_.deadlines.least(); }

  const NodeConfig& config() const { return state_.config; }
  const Rules& rules() const { return *state_.rules; }
  const ReplicatedLog& log() const { return state_.log; }
  const Doubt& doubt() const { return state_.doubt; }
  // Returns the fact `doubt_lasts`, which says whom a node in doubt waits for.
  Fact wait() const { return state_.doubt.wait(state_.links, leader()); }
  // Whether a serving leader's log has replaced the records that this node has lost, or is
  // replacing them. Until then, what is left of those records may be their only copy.
  bool replaces_lost_records() const;
  Hello hello() const { return Follower::hello(state_); }
  // None with a fixed leader, and until the node knows that its founding record is committed.
  ClusterIdentity identity() const { return identity_.settled(); }
  bool is_foreign(const Hello& peer) const;
  // Whether the hello has the origin of this node's log, or this node is not bound to one.
  bool shares_origin(const Hello& peer) const;
  // The first invariant that this node has broken and survived (NodeConfig::asserts_invariants).
  const std::string& failed_assertion() const { return state_.failed_assertion; }
  bool leads() const { return std::holds_alternative<Leader>(role_); }
  bool stands() const { return std::holds_alternative<Candidate>(role_); }
  // Who leads, as far as this node knows; none: it doesn't.
  NodeId leader() const;
  // Whether clients are served here.
  bool is_serving() const;
  // `loading` in INFO: it may lack a committed record that it has acknowledged, or would think so
  // after a restart. Or it leads, and does not serve yet.
  bool is_loading() const;
  // Is it better not to ask for more, a request of so many bytes, while others of the same client
  // wait for their answers? Half of the room is kept for who has none: what is too much is refused.
  bool is_crowded(std::size_t bytes) const {
    if (const auto* leader = std::get_if<Leader>(&role_)) return leader->is_crowded(state_);
    return forwards_.is_crowded(state_, bytes);
  }
  // Up to where a quorum holds the log, as far as this node knows: in the profile ack_quorum the
  // leader alone does.
  Lsn high_water_mark() const { return state_.high_water_mark; }
  // Whether it is applying a backlog or writing a snapshot, one step at a time.
  bool has_long_work() const { return state_.has_long_work; }
  Transfer transfer() const;
  Time last_step_at() const { return state_.woken_last; }

 private:
  void on(Time now, const PeerConnected& event, Effects& out);
  void on(Time now, const PeerGone& event, Effects& out);
  void on(Time now, const PeerSaid& event, Effects& out);
  void on(Time now, const Synced& event, Effects& out);
  void on(Time now, const SyncFailed& event, Effects& out);
  void on(Time now, const AppendRefused& event, Effects& out);
  void on(Time now, const RoomChecked& event, Effects& out);
  void on(Time now, const DeadlinePassed& event, Effects& out);
  void on(Time now, const ClientRequest& event, Effects& out);
  // Runs at the end of each turn, before any of the turn's effects is performed.
  void assert_invariants();
  bool has_only_hint(const Hello& peer) const;
  void learn_followers_origin(const PeerConnected& event, Effects& out);
  [[gnu::cold, gnu::noinline]] void meet_fixed_leader(const Hello& leader, Effects& out);
  [[gnu::cold, gnu::noinline]] void mark_stored(Time now, Effects& out);
  [[gnu::cold]] void doubt_deadline(Effects& out);
  [[gnu::cold]] void take_step(Time now, Effects& out);

  // ---- the profile replicated_log
  template <class Happened>
  void step_elected(Time now, const Happened& happened, Effects& out) {
    const std::size_t replies = out.replies.size();
    const bool had_forwards = !forwards_.empty();
    const Generation before = state_.log.generation();
    on(now, happened, out);
    if (role_may_be_over()) change_role(now, out);
    if (identity_.is_open()) identity_.try_to_settle(state_, now, out);
    if (had_forwards || !forwards_.empty()) {
      if (state_.log.generation() != before) forwards_.give_up(out);
      state_.deadlines.set(DeadlineName::forwarded, forwards_.deadline(state_));
    }
    if (out.replies.size() > replies) hand_back(now, replies, out);
  }
  void start_elected(Time now, Effects& out);
  bool role_may_be_over() const {
    if (const auto* leader = std::get_if<Leader>(&role_)) return leader->is_over().has_value();
    const auto* follower = std::get_if<Follower>(&role_);
    return follower == nullptr || follower->wants_to_stand();
  }
  // Another role, if the present one is over.
  void change_role(Time now, Effects& out);
  [[gnu::noinline]] void become_follower(Time now, Effects& out);
  void enter(Time now, Generation generation, Effects& out);
  // Is what the peer says of our generation? Enters a newer one; tells the peer of an older one.
  [[gnu::noinline]] bool is_current(Time now, NodeId peer, Generation generation, Effects& out);
  void greet(Time now, const PeerConnected& event, Effects& out);
  void hear(Time now, const PeerSaid& event, Effects& out);
  [[gnu::noinline]] void take_vote_request(Time now, NodeId candidate, const VoteRequest& request,
                                           Effects& out);
  [[gnu::cold, gnu::noinline]] void drop_failed_founding(Time now, NodeId peer, Effects& out);
  bool hears_leader(Time now) const;
  // Restarts the election timeout if a sync is slow (election.h), and notes that it has ended.
  void allow_for_sync(Time now);
  void beat(Time now, Effects& out);
  // A client's request that is another's to answer.
  [[gnu::noinline]] void pass_on(Time now, const ClientRequest& event, Effects& out);
  [[gnu::noinline]] void take_forward(Time now, const PeerSaid& event, const Forward& forward,
                                      Effects& out);
  void hand_back(Time now, std::size_t first, Effects& out);

  NodeState state_;
  WalRecovery found_;
  ByteCount refused_;  // the last append that found no room: checked again before standing
  // The newest generation in the hellos that it has awaited in doubt. Its lost tail may have had a
  // vote there, so it heeds no message before it has entered that generation. If the disk refuses
  // the entry, each message makes it try again.
  Generation relearned_;
  std::variant<Leader, Follower, Candidate> role_;
  Time next_step_{std::numeric_limits<std::int64_t>::min()};  // of long work, at the earliest
  Voter voter_;
  Forwards forwards_;
  IdentityGuard identity_;
  // As of the last turn. Only a refused append takes them back, before anything has been sent.
  Generation least_generation_;
  Lsn least_mark_;
};

}  // namespace quorate
