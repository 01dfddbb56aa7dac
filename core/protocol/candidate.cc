#include "core/protocol/candidate.h"

#include <bit>
#include <tuple>

#include "core/protocol/election.h"

namespace quorate {

void Candidate::stand(NodeState& node, Time now, Effects& out) {
  *this = {};
  node.deadlines.set(DeadlineName::election, now + draw_election_timeout(node));
  if (node.planted(Bug::stands_unasked)) return take_generation(node, now, out);
  proposed_ = node.log.generation().next();
  has_asked_ = true;
  out.note(FactKind::stood, NodeId(), node.log.durable(), proposed_.value(), 1);
  if (count(node, node.config.id, support_of(node), out)) return take_generation(node, now, out);
  ask_all(node, now, out);
}

void Candidate::take_generation(NodeState& node, Time now, Effects& out) {
  is_pre_ = false;
  has_asked_ = false;
  tally_ = {};
  proposed_ = node.log.generation().next();
  node.log.enter(proposed_, node.config.id);
  out.note(FactKind::generation_entered, NodeId(), node.log.last(), proposed_.value());
  out.note(FactKind::stood, NodeId(), node.log.durable(), proposed_.value(), 0);
  if (node.planted(Bug::votes_before_durable)) synced(node, now, out);
}

void Candidate::synced(NodeState& node, Time now, Effects& out) {
  const bool may_ask = node.log.generation_is_durable() || node.planted(Bug::votes_before_durable);
  if (is_pre_ || has_asked_ || !may_ask) return;
  has_asked_ = true;
  const Lsn durable = node.log.durable();
  best_ = {node.config.id, durable, node.log.wal().generation_at(durable)};
  has_won_ = count(node, node.config.id, support_of(node), out);
  if (!has_won_) ask_all(node, now, out);
}

void Candidate::ask(NodeState& node, Time now, NodeId peer, Effects& out) {
  const Lsn durable = node.log.durable();
  node.send(peer, VoteRequest{proposed_, durable, node.log.wal().generation_at(durable), is_pre_},
            now, out);
}

void Candidate::ask_all(NodeState& node, Time now, Effects& out) {
  for (std::uint32_t n = 1; n <= node.config.members; ++n)
    if (node.links.is_connected(NodeId(n))) ask(node, now, NodeId(n), out);
}

void Candidate::connected(NodeState& node, Time now, const PeerConnected& event, Effects& out) {
  if (!has_asked_) return;
  if (is_pre_ || node.config.election != ElectionRule::adopt || !best_.is_lost(event))
    return ask(node, now, event.peer, out);
  // The second best log is not known, so all vote again.
  tally_ = {};
  has_asked_ = false;
  synced(node, now, out);
}

bool Candidate::count(NodeState& node, NodeId voter, Ballot ballot, Effects& out) {
  tally_.answered |= Links::bit(voter);
  if (ballot == Ballot::conditional) tally_.conditional |= Links::bit(voter);
  if (ballot == Ballot::granted) {
    tally_.granted |= Links::bit(voter);
    ++tally_.grants;
  }
  const int votes = tally_.grants + std::popcount(tally_.conditional & ~tally_.granted);
  if (ballot != Ballot::abstained)
    out.note(FactKind::vote_counted, voter, Lsn(), proposed_.value(),
             static_cast<std::uint64_t>(votes));
  const auto members = static_cast<int>(node.config.members);
  const bool all_count =
      node.rules->counts_conditional_votes(std::popcount(tally_.answered), members);
  return (all_count ? votes : tally_.grants) >= node.rules->votes_needed(members);
}

void Candidate::voted(NodeState& node, Time now, NodeId voter, const Vote& vote, Effects& out) {
  const bool is_ours = vote.proposed == proposed_ && vote.is_pre == is_pre_ && has_asked_;
  if (vote.ballot() == Ballot::refused || !is_ours || has_won_) return;
  if ((tally_.granted & Links::bit(voter)) != 0 && !node.planted(Bug::counts_vote_twice)) return;
  const Generation of_last = vote.log_generation();
  if (std::tie(best_.generation, best_.last) < std::tie(of_last, vote.last_lsn))
    best_ = {voter, vote.last_lsn, of_last};
  if (!count(node, voter, vote.ballot(), out)) return;
  if (is_pre_)
    take_generation(node, now, out);
  else
    has_won_ = true;
}

void Candidate::deadline(NodeState& node, Time now, Effects& out) {
  if (node.deadlines.due(DeadlineName::election, now) && !has_won_) stand(node, now, out);
}

}  // namespace quorate
