// A leader gives out read indexes, so that reads need no entry in the log.
//
// The commit index is a safe one if no newer leader existed when the read arrived. The leader knows
// that from its lease, or else from a majority that answers a message sent after the read arrived.
#pragma once

#include <array>
#include <deque>

#include "replication.h"

namespace raft {

class Reads {
 public:
  Reads(Member& member, Replication& replication) : me_(member), replication_(replication) {}

  void begin_term() {
    acked_ = {};
    waiting_.clear();
    may_use_lease_ = true;
  }

  void on(Node from, const AskReadIndex& ask) {
    if (bug("sole_voter_reads_at_once") && config().is_sole_voter(me_.self))
      return grant(from, ask.ticket);
    if (bug("removed_leader_reads_alone") && !config().voters.has(me_.self) &&
        config().voters.size() == 1)
      return grant(from, ask.ticket);
    if (knows_commit() && (bug("reads_unconfirmed") || has_lease())) {
      me_.host.reached("a read is served under a lease");
      return grant(from, ask.ticket);
    }
    waiting_.push_back({from, ask.ticket, replication_.last_stamp()});
    replication_.send_to_all();
    grant_confirmed();
  }

  void on(Node from, const Ack& ack) {
    Stamp stamp = ack.stamp;
    if (bug("lease_from_ack")) stamp.sent_at = replication_.lease_clock();
    if (bug("confirms_read_by_old_ack")) stamp.number = replication_.last_stamp();
    if (stamp.number > acked_[from].number) acked_[from] = stamp;
    grant_confirmed();
  }

  void grant_confirmed() {
    for (; !waiting_.empty() && knows_commit() && is_confirmed(waiting_.front());
         waiting_.pop_front()) {
      me_.host.reached("a read is confirmed by a majority");
      grant(waiting_.front().from, waiting_.front().ticket);
    }
  }

  void allow_lease(bool is_allowed) { may_use_lease_ = is_allowed; }

 private:
  struct Waiting {
    Node from = 0;
    Ticket ticket = 0;
    std::uint64_t after_stamp = 0;
  };

  const Config& config() const { return me_.log.config(); }

  bool knows_commit() const {
    return replication_.has_committed_in_term() || bug("reads_before_own_commit");
  }

  bool has_lease() const {
    if (!may_use_lease_ || me_.host.sometimes("do without the lease")) return false;
    if (bug("lease_until_step_down")) return true;
    const Duration now = replication_.lease_clock();
    const Duration lease = bug("lease_ignores_drift") ? kElectionTimeout : kLease;
    const NodeSet bound = NodeSet::where([&](Node node) {
      return node == me_.self || (acked_[node].number > 0 && now < acked_[node].sent_at + lease);
    });
    if (bug("learners_extend_lease")) return bound.size() >= config().majority();
    return config().is_majority(bound);
  }

  bool is_confirmed(const Waiting& read) const {
    const NodeSet answered = NodeSet::where(
        [&](Node node) { return node == me_.self || acked_[node].number > read.after_stamp; });
    if (bug("read_quorum_one_short"))
      return config().voters_in(answered) >= config().majority() - 1;
    return config().is_majority(answered);
  }

  void grant(Node to, Ticket ticket) {
    me_.send(to, ReadIndex{ticket, bug("read_index_lags_commit") ? me_.applied : me_.commit});
    replication_.tell_when_committed(to, me_.commit);
  }

  Member& me_;
  Replication& replication_;
  std::array<Stamp, kMostNodes + 1> acked_;  // the newest stamp that each node has answered
  std::deque<Waiting> waiting_;
  bool may_use_lease_ = true;
};

}  // namespace raft
