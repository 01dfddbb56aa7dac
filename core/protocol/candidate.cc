#include "core/protocol/candidate.h"

#include <bit>
#include <tuple>

#include "core/protocol/election.h"

namespace quorate {

namespace {

Generation proposed_by(const NodeState& node, bool is_pre) {
  return is_pre ? node.log.generation().next() : node.log.generation();
}

}  // namespace

void Candidate::stand(NodeState& node, Time now, Effects& out) {
  if (node.planted(Bug::drops_late_votes)) own_vote_ = OwnVote::none;
  node.deadlines.set(DeadlineName::election, now + draw_election_timeout(node));
  if (node.planted(Bug::stands_unasked)) return take_generation(node, now, out);
  asks_pre_votes_ = true;
  pre_votes_ = {};
  out.note(FactKind::stood, NodeId(), node.log.durable(), proposed_by(node, true).value(), 1);
  if (count(node, node.config.id, support_of(node), true, out))
    return take_generation(node, now, out);
  ask_all(node, now, true, out);
}

void Candidate::take_generation(NodeState& node, Time now, Effects& out) {
  if (awaits_slow_sync(node, now)) return;
  asks_pre_votes_ = false;
  own_vote_ = OwnVote::syncing;
  votes_ = {};
  const Generation proposed = node.log.generation().next();
  node.log.enter(proposed, node.config.id);
  out.note(FactKind::generation_entered, NodeId(), node.log.last(), proposed.value());
  out.note(FactKind::stood, NodeId(), node.log.durable(), proposed.value(), 0);
  if (node.planted(Bug::votes_before_durable)) synced(node, now, out);
}

void Candidate::synced(NodeState& node, Time now, Effects& out) {
  const bool may_ask = node.log.generation_is_durable() || node.planted(Bug::votes_before_durable);
  if (own_vote_ != OwnVote::syncing || !may_ask) return;
  own_vote_ = OwnVote::durable;
  const Lsn durable = node.log.durable();
  best_ = {node.config.id, durable, node.log.wal().generation_at(durable)};
  has_won_ = count(node, node.config.id, support_of(node), false, out);
  if (!has_won_) ask_all(node, now, false, out);
}

void Candidate::ask(NodeState& node, Time now, NodeId peer, bool is_pre, Effects& out) {
  const Lsn durable = node.log.durable();
  const Generation of_last = node.log.wal().generation_at(durable);
  node.send(peer, VoteRequest{proposed_by(node, is_pre), durable, of_last, is_pre}, now, out);
}

void Candidate::ask_all(NodeState& node, Time now, bool is_pre, Effects& out) {
  for (std::uint32_t n = 1; n <= node.config.members; ++n)
    if (node.links.is_connected(NodeId(n))) ask(node, now, NodeId(n), is_pre, out);
}

void Candidate::connected(NodeState& node, Time now, const PeerConnected& event, Effects& out) {
  if (asks_pre_votes_) ask(node, now, event.peer, true, out);
  if (own_vote_ != OwnVote::durable) return;
  if (node.config.election == ElectionRule::adopt && best_.is_lost(event)) {
    // The second best log is not known, so all vote again.
    votes_ = {};
    own_vote_ = OwnVote::syncing;
    synced(node, now, out);
  } else if (!asks_pre_votes_) {
    ask(node, now, event.peer, false, out);
  }
}

bool Candidate::count(NodeState& node, NodeId voter, Ballot ballot, bool is_pre, Effects& out) {
  Tally& tally = is_pre ? pre_votes_ : votes_;
  tally.answered |= Links::bit(voter);
  if (ballot == Ballot::conditional) tally.conditional |= Links::bit(voter);
  if (ballot == Ballot::granted) {
    tally.granted |= Links::bit(voter);
    ++tally.grants;
  }
  const int votes = tally.grants + std::popcount(tally.conditional & ~tally.granted);
  if (ballot != Ballot::abstained)
    out.note(FactKind::vote_counted, voter, Lsn(), proposed_by(node, is_pre).value(),
             static_cast<std::uint64_t>(votes));
  const auto members = static_cast<int>(node.config.members);
  const bool all_count =
      node.rules->counts_conditional_votes(std::popcount(tally.answered), members);
  return (all_count ? votes : tally.grants) >= node.rules->votes_needed(members);
}

void Candidate::voted(NodeState& node, Time now, NodeId voter, const Vote& vote, Effects& out) {
  const bool is_asked = vote.is_pre ? asks_pre_votes_ : own_vote_ == OwnVote::durable;
  if (vote.ballot() == Ballot::refused || !is_asked || has_won_ ||
      vote.proposed != proposed_by(node, vote.is_pre))
    return;
  // A node in doubt adopts no log: a crash would leave a fragment that passes for the whole.
  const Generation of_last = vote.log_generation();
  if (node.doubt.lasts() && node.rank() < std::pair(of_last, vote.last_lsn)) return;
  const Tally& tally = vote.is_pre ? pre_votes_ : votes_;
  if ((tally.granted & Links::bit(voter)) != 0 && !node.planted(Bug::counts_vote_twice)) return;
  const bool is_enough = count(node, voter, vote.ballot(), vote.is_pre, out);
  if (vote.is_pre) {
    if (is_enough) take_generation(node, now, out);
    return;
  }
  if (std::tie(best_.generation, best_.last) < std::tie(of_last, vote.last_lsn))
    best_ = {voter, vote.last_lsn, of_last};
  has_won_ = is_enough;
}

void Candidate::deadline(NodeState& node, Time now, Effects& out) {
  if (node.deadlines.due(DeadlineName::election, now) && !has_won_) stand(node, now, out);
}

}  // namespace quorate
