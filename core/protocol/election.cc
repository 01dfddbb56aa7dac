#include "core/protocol/election.h"

#include <utility>

#include "core/base/mix.h"

namespace quorate {

Duration draw_election_timeout(NodeState& node) {
  if (node.config.stands_after > Duration()) return node.config.stands_after;
  constexpr std::uint64_t kStep = 0x9E3779B97F4A7C15u;  // so that small numbers are mixed, too
  const std::uint64_t least = static_cast<std::uint64_t>(node.config.election_timeout.us());
  const std::uint64_t drawn = mix(mix(node.config.election_seed + node.config.id.value() + kStep) +
                                  node.election_draws++ + kStep);
  return Duration(static_cast<std::int64_t>(least + drawn % (least + 1)));
}

bool Voter::asked(NodeState& node, Time now, NodeId candidate, const VoteRequest& request,
                  bool hears_leader, Effects& out) {
  const Wal& wal = node.log.wal();
  const Lsn durable = node.log.durable();
  // At a first start, the election waits for the missing hellos. After it they would no longer show
  // that the cluster is new, and this node would stay in doubt until it had caught up.
  const bool is_too_early =
      request.is_pre && node.doubt.may_be_first_start() && node.awaits_hellos();
  const bool restoring = node.is_restoring() || is_too_early;
  const auto refusal =
      node.rules->judge_vote({request, candidate, node.config.election, wal.voted_for(), durable,
                              wal.generation_at(durable), hears_leader, restoring, wal.base(),
                              node.started_damaged, awaits_slow_sync(node, now)});
  if (refusal) {
    out.note(FactKind::vote_refused, candidate, request.last_lsn, request.proposed.value(),
             static_cast<std::uint64_t>(*refusal));
    // What is left of a corrupted log may be the only copy of committed records.
    const bool has_more = std::pair(request.last_generation, request.last_lsn) < node.rank();
    const Ballot ballot =
        node.doubt.loss().lacks_records() && !has_more ? Ballot::abstained : Ballot::refused;
    node.send(candidate, Vote::of(ballot, request.proposed, request.is_pre), now, out);
    return false;
  }
  if (!request.is_pre && wal.voted_for().is_none()) node.log.vote(candidate);
  if (request.is_pre || node.log.generation_is_durable() || node.planted(Bug::votes_before_durable))
    give(node, now, candidate, request.proposed, request.is_pre, out);
  else
    owe(candidate, request.proposed);
  return !request.is_pre;
}

void Voter::give(NodeState& node, Time now, NodeId candidate, Generation proposed, bool is_pre,
                 Effects& out) {
  if (!is_pre) {
    QUORATE_INVARIANT(node, node.log.wal().voted_for() == candidate, "one vote in a generation");
    QUORATE_INVARIANT(node, node.log.generation_is_durable(), "no vote precedes its sync");
  }
  const Lsn durable = node.log.durable();
  out.note(FactKind::vote_given, candidate, durable, proposed.value(), is_pre ? 1 : 0);
  const Generation of_last = node.log.wal().generation_at(durable);
  node.send(candidate, Vote::of(support_of(node), proposed, is_pre, durable, of_last), now, out);
}

void Voter::synced(NodeState& node, Time now, Effects& out) {
  if (owed_to_.is_none() || !node.log.generation_is_durable()) return;
  if (owed_in_ == node.log.generation()) give(node, now, owed_to_, owed_in_, false, out);
  forget();
}

}  // namespace quorate
