// A node as voter and as candidate.
//
// A candidate first asks for pre-votes, so that a node that can't win does not depose a leader.
#pragma once

#include <optional>

#include "member.h"

namespace raft {

class Election {
 public:
  // Before it stopped, the node may have made a promise that it no longer remembers.
  explicit Election(Member& member) : me_(member) {
    if (!bug("restart_ends_promise")) promised_until_ = me_.host.now() + kElectionTimeout;
    restart_timer();
  }

  Duration deadline() const { return deadline_; }
  void restart_timer() {
    const auto jitter = me_.host.random() % static_cast<std::uint64_t>(kElectionTimeout.count());
    deadline_ = me_.host.now() + kElectionTimeout + Duration(jitter);
  }

  // ---- the voter

  void follow(Node leader) {
    if (bug("following_clears_vote") && me_.log.vote() != 0)
      me_.log.set_term_and_vote(me_.log.term(), 0);
    if (bug("candidate_drops_tail") && ballot_) me_.log.truncate_after(me_.commit);
    me_.leader = leader;
    promised_until_ = me_.host.now() + kElectionTimeout;
    give_up();
    restart_timer();
  }

  // Returns whether the node must ignore the request, because it leads or has recently heard a
  // leader. Leases rely on this. A transfer is exempt: its leader has given up the lease.
  bool is_bound_to_leader(const AskVote& ask) const {
    if (ask.ballot == Ballot::transfer) return false;
    if (me_.leader == me_.self) return true;
    return me_.host.now() < promised_until_ && !bug("votes_during_lease");
  }

  // A learner votes, too: the candidate may know of a promotion that has not arrived here.
  void on(Node candidate, Term term, const AskVote& ask) {
    if (bug("learner_never_votes") && !me_.log.config().voters.has(me_.self)) return;
    if (bug("refuses_unknown_candidate") && !me_.log.config().voters.has(candidate)) return;
    Position own = me_.log.last();
    if (bug("compacted_log_has_no_term") && own == me_.log.snapshot().last) own.term = 0;
    if (ask.last < own) return;
    if (bug("needs_longer_log_too") && ask.last.index < me_.log.last_index()) return;
    if (ask.ballot == Ballot::pre_vote)  // in the candidate's term, which may be ahead of ours
      return me_.host.send(candidate, encoded(Message{term, Vote{ask.ballot}}));
    const bool has_voted = me_.log.vote() > (bug("misses_vote_for_first_node") ? 1 : 0);
    if (has_voted && me_.log.vote() != candidate) return;
    me_.log.set_term_and_vote(term, candidate);
    give_up();
    restart_timer();
    if (bug("votes_before_sync")) return me_.send_before_sync(candidate, Vote{ask.ballot});
    me_.send(candidate, Vote{ask.ballot});
  }

  // ---- the candidate: these return whether it has won

  bool on_timeout() {
    me_.leader = 0;
    restart_timer();
    if (bug("sole_voter_keeps_term") && me_.log.config().is_sole_voter(me_.self) &&
        me_.log.term() > 0)
      return true;
    return stand(me_.host.sometimes("skip the pre-vote") ? Ballot::election : Ballot::pre_vote);
  }

  bool stand(Ballot ballot) {
    if (!may_stand()) return false;
    if (ballot != Ballot::pre_vote)
      me_.log.set_term_and_vote(me_.log.term() + 1, me_.self);
    else if (bug("pre_vote_clears_vote"))
      me_.log.set_term_and_vote(me_.log.term(), 0);
    me_.leader = 0;
    ballot_ = ballot;
    voted_ = {};
    votes_ = 0;
    restart_timer();
    for (Node to = 1; to <= kMostNodes; ++to)
      if (to != me_.self && me_.log.config().voters.has(to))
        me_.send(to, AskVote{ballot, me_.log.last()});
    if (bug("sole_voter_waits") && me_.log.config().is_sole_voter(me_.self)) return false;
    return count(me_.self, Vote{ballot});
  }

  bool count(Node voter, const Vote& vote) {
    if (vote.ballot != ballot_) return false;
    if (voted_.has(voter) && !bug("counts_vote_twice")) return false;
    if (!me_.log.config().voters.has(voter) && !bug("learner_stands")) return false;
    voted_.add(voter);
    if (++votes_ < me_.log.config().majority()) return false;
    give_up();
    return vote.ballot != Ballot::pre_vote || stand(Ballot::election);
  }

  void give_up() { ballot_.reset(); }

 private:
  // Until its removal is committed, a node may be the only one whose log can win.
  bool may_stand() const {
    const Log& log = me_.log;
    if (log.config().voters.has(me_.self)) return true;
    if (bug("learner_stands") && log.config().learners.has(me_.self)) return true;
    if (bug("removed_leader_never_stands")) return false;
    return log.config_index() > me_.commit &&
           log.config_at(log.config_index() - 1).voters.has(me_.self);
  }

  Member& me_;
  Duration deadline_{};
  Duration promised_until_ = Duration::min();
  std::optional<Ballot> ballot_;  // empty unless the node is a candidate
  NodeSet voted_;
  int votes_ = 0;
};

}  // namespace raft
