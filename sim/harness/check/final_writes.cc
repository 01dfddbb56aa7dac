#include "sim/harness/check/final_writes.h"

#include <algorithm>
#include <utility>

#include "reports/model/warning.h"
#include "sim/harness/check/final_reads.h"

namespace quorate::sim {

void FinalWrites::on(const event::Settling& settling) {
  if (!settings_.healthy_nodes || settling.next != event::Settling::Next::end) return;
  if (!settling.had_faults || !settling.may_write) return;
  if (settling.faults_over_at != faults_over_at_) plan(settling);
  if (next_.is_none()) return;
  settling.next = event::Settling::Next::write;
  settling.wish = workload::Wish::probe;
  settling.node = next_;
  settling.not_before = round_at_;
  settling.key = key_;
}

void FinalWrites::plan(const event::Settling& settling) {
  faults_over_at_ = settling.faults_over_at;
  began_at_ = now();
  within_ = settling.within;
  nodes_ = settings_.healthy_nodes() & ~(settling.gone | settling.excused | settling.leaving);
  awaited_ = 0;
  for (const NodeId node : EachOf{nodes_ & writes_.nodes})
    if (settings_.every_node_serves || writes_.last_at[node] < faults_over_at_)
      awaited_ |= bit(node);
  outvoted_ = awaited_;
  key_.clear();
  begin_round(now());
}

void FinalWrites::on(const event::RequestEnded& ended) {
  const auto& [request, answer] = ended;
  if (!settings_.healthy_nodes || !request.is_write()) return;
  const bool is_confirmed = answer.outcome == Outcome::ok;
  const bool is_direct = answer.by.is_none() || answer.by == request.node;
  if (is_confirmed && is_direct) note_write(request);
  if (!request.is_probe) return;
  asked_ |= bit(request.pinned);
  probes_[request.pinned] = request.number;
  // A redirect serves the client just as well.
  if (answer.may_have_served()) awaited_ &= ~bit(request.pinned);
  if (is_confirmed && is_direct) confirmed_ |= bit(request.pinned);
  if (answer.outcome == Outcome::error) refused_ |= bit(request.pinned);
  next_ = next_in_round();
  if (next_.is_none()) end_round();
}

void FinalWrites::note_write(const Request& request) {
  took_turns_ |= add_turn(request, writes_);
  if (!probes_own_keys()) return;
  own_keys_[request.node] = request.key;
  if (now() < evidence().faults_from)
    took_turns_at_one_key_ |= add_turn(request, writes_by_key_[request.key]);
}

NodeSet FinalWrites::add_turn(const Request& request, Writes& to) const {
  const NodeId node = request.node;
  NodeSet in_turn = 0;
  if (contains(to.nodes, node) &&
      now() < std::min(to.last_at[node] + settings_.failover, evidence().faults_from))
    for (const NodeId other : EachOf{to.nodes})
      if (to.last_at[node] < to.last_at[other] && to.last_at[other] < request.began_at)
        in_turn |= bit(node) | bit(other);
  to.nodes |= bit(node);
  to.last_at[node] = request.began_at;
  return in_turn;
}

void FinalWrites::begin_round(Time at) {
  round_at_ = at;
  asked_ = confirmed_ = refused_ = 0;
  next_ = next_in_round();
}

// First the awaited nodes. If one of them refuses, the others show whether followers take writes.
NodeId FinalWrites::next_in_round() const {
  if (const NodeSet rest = awaited_ & ~asked_; rest != 0) return first_of(rest);
  const NodeSet others = nodes_ & ~asked_;
  const std::uint32_t wanted = awaited_ != 0 ? 2 : settings_.every_node_serves ? 1 : 0;
  return count_of(confirmed_) < wanted && others != 0 ? first_of(others) : NodeId();
}

void FinalWrites::end_round() {
  awaited_ &= settings_.healthy_nodes();
  if (count_of(confirmed_) < 2) awaited_ &= took_turns_;
  if (awaited_ == 0) return;
  const NodeId suspect = first_of(awaited_);
  const bool has_refused_own_key = std::exchange(key_, own_keys_[suspect]) == own_keys_[suspect];
  if (has_refused_own_key && count_of(confirmed_) < 2) outvoted_ &= ~bit(suspect);
  const Time limit = began_at_ + within_;
  if (round_at_ < limit || !has_refused_own_key)
    return begin_round(std::min(now() + std::max(settings_.failover, now() - began_at_), limit));
  // The last round may have set off a fault that was waiting for an event.
  if (now() >= evidence().must_succeed_from) report(suspect);
}

bool FinalWrites::cannot_be_shard(NodeId node) const {
  const auto is_shared_by_all = [this](const auto& key) {
    return (nodes_ & ~key.second.nodes) == 0;
  };
  return probes_own_keys() && contains(outvoted_ | took_turns_at_one_key_, node) &&
         (!contains(refused_, node) || std::ranges::any_of(writes_by_key_, is_shared_by_all));
}

void FinalWrites::report(NodeId node) {
  const bool is_certain = settings_.every_node_serves || cannot_be_shard(node);
  has_stuck_node_ = !is_certain;
  if (!is_certain) return;
  const std::string others = confirmed_ == 0 ? "" : format(", while {} does", first_of(confirmed_));
  verdict().violate({.check = FinalReads::kEveryNode.name,
                     .clause = FinalReads::kEveryNode.clause,
                     .sentence = format("{} used to take writes, but takes none for {} ms {}{}",
                                        node, within_.us() / 1000, kAfterFaults, others),
                     .at = now(),
                     .requests = {probes_[node]},
                     .anomaly = "a node takes no more writes",
                     .nodes = bit(node)});
}

void FinalWrites::add_to(reports::Observations& to) const {
  if (has_stuck_node_)
    warn(to, reports::WarningName::stuck_node,
         "a node took no more writes, or its shard has moved; promise `every_node_serves` to see "
         "why");
}

}  // namespace quorate::sim
