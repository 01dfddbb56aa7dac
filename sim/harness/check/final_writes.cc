#include "sim/harness/check/final_writes.h"

#include <algorithm>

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
}

void FinalWrites::plan(const event::Settling& settling) {
  faults_over_at_ = settling.faults_over_at;
  began_at_ = now();
  within_ = settling.within;
  nodes_ = settings_.healthy_nodes() & ~(settling.gone | settling.excused | settling.leaving);
  awaited_ = 0;
  for (const NodeId node : EachOf{nodes_ & writers_})
    if (settings_.every_node_serves || wrote_at_[node] < faults_over_at_) awaited_ |= bit(node);
  begin_round(now());
}

void FinalWrites::on(const event::RequestEnded& ended) {
  const auto& [request, answer] = ended;
  if (!settings_.healthy_nodes || !request.is_write()) return;
  const bool is_confirmed = answer.outcome == Outcome::ok;
  const bool is_direct = answer.by.is_none() || answer.by == request.node;
  if (is_confirmed && is_direct) note_write(request.node, request.began_at);
  if (!request.is_probe) return;
  asked_ |= bit(request.pinned);
  probes_[request.pinned] = request.number;
  if (is_confirmed) awaited_ &= ~bit(request.pinned);  // a redirect serves the client just as well
  if (is_confirmed && is_direct) confirmed_ |= bit(request.pinned);
  next_ = next_in_round();
  if (next_.is_none()) end_round();
}

void FinalWrites::note_write(NodeId node, Time began_at) {
  const bool has_just_written =
      contains(writers_, node) && now() < wrote_at_[node] + settings_.failover;
  if (has_just_written && now() < evidence().faults_from)
    for (const NodeId other : EachOf{writers_})
      if (wrote_at_[node] < wrote_at_[other] && wrote_at_[other] < began_at)
        took_turns_ |= bit(node) | bit(other);
  writers_ |= bit(node);
  wrote_at_[node] = began_at;
}

void FinalWrites::begin_round(Time at) {
  round_at_ = at;
  asked_ = confirmed_ = 0;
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
  const Time limit = began_at_ + within_;
  if (round_at_ < limit)
    return begin_round(std::min(now() + std::max(settings_.failover, now() - began_at_), limit));
  // The last round may have set off a fault that was waiting for an event.
  if (now() >= evidence().must_succeed_from) report(first_of(awaited_));
}

void FinalWrites::report(NodeId node) {
  has_stuck_node_ = true;
  if (!settings_.every_node_serves) return;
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
  if (has_stuck_node_ && !settings_.every_node_serves)
    warn(to, reports::WarningName::stuck_node,
         "a node took no more writes; promise `every_node_serves` to see why");
}

}  // namespace quorate::sim
