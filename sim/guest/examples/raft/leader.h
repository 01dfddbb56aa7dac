// A node while it leads: it takes writes, changes the members, and hands over or steps down.
#pragma once

#include <array>

#include "reads.h"
#include "replication.h"

namespace raft {

class Leader {
 public:
  explicit Leader(Member& member)
      : me_(member), log_(member.log), replication_(member), reads_(member, replication_) {}

  void begin_term() {
    me_.leader = me_.self;
    successor_ = 0;
    heard_at_.fill(me_.host.now());
    next_heartbeat_ = me_.host.now() + kHeartbeat;
    reads_.begin_term();
    replication_.begin_term();
  }

  Duration deadline() const { return next_heartbeat_; }

  void on_timeout() {
    const Duration now = me_.host.now();
    next_heartbeat_ = now + kHeartbeat;
    if (successor_ != 0 && now >= transfer_ends_ && !bug("transfer_never_ends")) {
      me_.host.reached("a transfer times out");
      successor_ = 0;
      if (bug("lease_after_failed_transfer")) reads_.allow_lease(true);
    }
    replication_.send_to_all();
  }

  // True if the leader's removal is committed, or no majority has answered for a long time.
  bool should_step_down() const {
    if (!log_.config().voters.has(me_.self) && log_.config_index() <= me_.commit) return true;
    const Duration since = me_.host.now() - 4 * kElectionTimeout;
    return !log_.config().is_majority(
        NodeSet::where([&](Node node) { return node == me_.self || heard_at_[node] > since; }));
  }

  void on_durable() {
    replication_.advance_commit();
    reads_.grant_confirmed();
  }

  void on(Node from, const Ack& ack) {
    heard_at_[from] = me_.host.now();
    replication_.on(from, ack);
    reads_.on(from, ack);
    if (from == successor_) hand_over();
  }

  void on(Node from, const AskReadIndex& ask) { reads_.on(from, ask); }

  void on(Node from, const Write& write) {
    if (successor_ != 0) return;  // or the successor might never catch up
    replication_.propose({log_.term(), write});
    replication_.tell_when_committed(from, log_.last_index());
  }

  // Only for a bug: forgets the entries that the disk has lost, unless they are committed.
  bool erase_entries_after(std::uint64_t appends) {
    log_.on_durable(appends);
    if (log_.durable_index() < me_.commit || !log_.is_vote_durable()) return false;
    log_.truncate_after(log_.durable_index());
    return true;
  }

  // ---- membership: one voter more or fewer at a time, so that old and new majorities overlap

  void add_learner(Node node) {
    Config config = log_.config();
    if (!may_change() || config.members().has(node)) return;
    config.learners.add(node);
    change_to(config);
  }

  void promote(Node node) {
    Config config = log_.config();
    if (!may_change() || !config.learners.has(node)) return;
    config.learners.remove(node);
    config.voters.add(node);
    change_to(config);
  }

  void remove(Node node) {
    Config config = log_.config();
    if (!may_change() && !(bug("removes_during_change") && replication_.has_committed_in_term()))
      return;
    if (!config.members().has(node) || config.is_sole_voter(node)) return;
    config.learners.remove(node);
    config.voters.remove(node);
    change_to(config);
  }

  // ---- leadership transfer

  void transfer_to(Node node) {
    if (successor_ != 0 || node == me_.self || !log_.config().voters.has(node)) return;
    successor_ = node;
    is_successor_told_ = false;
    transfer_ends_ = me_.host.now() + kElectionTimeout;
    hand_over();
  }

 private:
  // An uncommitted change of an earlier leader may be on other nodes. Only a commit in this term
  // makes sure that it can't come back.
  bool may_change() const {
    return log_.config_index() <= me_.commit && successor_ == 0 &&
           (replication_.has_committed_in_term() || bug("changes_before_own_commit"));
  }

  void change_to(const Config& config) {
    me_.host.reached("the members change");
    replication_.propose({log_.term(), config});
  }

  // Tells the successor to take over once it has caught up. Voters break their promises for it,
  // however late the message arrives, so the leader has no lease for the rest of the term.
  void hand_over() {
    if (is_successor_told_ || replication_.match(successor_) < log_.last_index()) return;
    is_successor_told_ = true;
    if (!bug("lease_during_transfer")) reads_.allow_lease(false);
    me_.send(successor_, TakeOver{});
  }

  Member& me_;
  Log& log_;
  Replication replication_;
  Reads reads_;
  std::array<Duration, kMostNodes + 1> heard_at_{};
  Duration next_heartbeat_{};
  Node successor_ = 0;  // 0: no transfer is under way
  bool is_successor_told_ = false;
  Duration transfer_ends_{};
};

}  // namespace raft
