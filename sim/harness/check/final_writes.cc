#include "sim/harness/check/final_writes.h"

#include <algorithm>
#include <utility>

#include "reports/model/warning.h"
#include "sim/harness/check/final_reads.h"
#include "sim/harness/check/node_survey.h"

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
  if (tries_own_keys_) settling.key = own_key_of(contains(awaited_, next_) ? next_ : suspect());
}

void FinalWrites::plan(const event::Settling& settling) {
  faults_over_at_ = settling.faults_over_at;
  began_at_ = now();
  within_ = settling.within;
  nodes_ = settings_.healthy_nodes() & ~(settling.gone | settling.excused | settling.leaving);
  awaited_ = 0;
  for (const NodeId node : EachOf{nodes_ & nodes_that_must_serve()})
    if (settings_.every_node_serves || !contains(have_written_, node) ||
        written_at_[node] < faults_over_at_)
      awaited_ |= bit(node);
  begin_round(now());
}

NodeSet FinalWrites::nodes_that_must_serve() const {
  const ServingNodes& serving = settings_.serving;
  if (serving.do_all_take_any_key()) return serving.nodes | have_written_;
  return (serving.key.empty() ? 0 : serving.take_any_key) | (have_written_ & serving.nodes);
}

// A new member must serve only if all others take any key, and is then taken to be like them.
NodeSet FinalWrites::twins() const {
  const ServingNodes& serving = settings_.serving;
  return serving.have_twin == serving.asked ? kAllNodes : serving.have_twin;
}

// Requires that a node is awaited. A violation comes before a warning.
NodeId FinalWrites::suspect() const {
  return first_of((awaited_ & twins()) != 0 ? awaited_ & twins() : awaited_);
}

// Empty: the workload chooses.
std::string_view FinalWrites::own_key_of(NodeId node) const {
  return contains(have_written_, node) ? own_keys_[node] : settings_.serving.key;
}

void FinalWrites::on(const event::RequestEnded& ended) {
  const auto& [request, answer] = ended;
  if (!settings_.healthy_nodes || !request.is_write()) return;
  if (is_confirmed_directly(ended)) {
    have_written_ |= bit(request.node);
    written_at_[request.node] = request.began_at;
    own_keys_[request.node] = request.key;
  }
  if (!request.is_probe || request.pinned.is_none() || next_.is_none()) return;
  asked_ |= bit(request.pinned);
  probes_[request.pinned] = request.number;
  // A redirect serves the client just as well.
  if (answer.may_have_served()) awaited_ &= ~bit(request.pinned);
  if (is_confirmed_directly(ended)) confirmed_ |= bit(request.pinned);
  if (answer.outcome == Outcome::error) refused_ |= bit(request.pinned);
  next_ = next_in_round();
  if (next_.is_none()) end_round();
}

void FinalWrites::begin_round(Time at, bool tries_own_keys) {
  round_at_ = at;
  tries_own_keys_ = tries_own_keys;
  asked_ = confirmed_ = refused_ = 0;
  next_ = next_in_round();
}

// First the awaited nodes. If one of them refuses, the others show who does take the write.
NodeId FinalWrites::next_in_round() const {
  if (const NodeSet rest = awaited_ & ~asked_; rest != 0) return first_of(rest);
  const NodeSet others = nodes_ & ~asked_;
  const bool seeks_owners = tries_own_keys_ && awaited_ != 0;
  if (const NodeSet rivals = seeks_owners ? others & rivals_of_suspect() : 0; rivals != 0)
    return first_of(rivals);
  const bool needs_write = settings_.every_node_serves || (awaited_ != 0 && !has_own_keys());
  const std::uint32_t wanted = seeks_owners ? 2 : needs_write ? 1 : 0;
  return count_of(confirmed_) < wanted && others != 0 ? first_of(others) : NodeId();
}

void FinalWrites::end_round() {
  awaited_ &= settings_.healthy_nodes();
  if (awaited_ == 0) return;
  if (!tries_own_keys_ && has_own_keys()) return begin_round(round_at_, /*tries_own_keys=*/true);
  if (tries_own_keys_ && contains(refused_, suspect()) && (confirmed_ & rivals_of_suspect()) != 0) {
    awaited_ &= ~bit(suspect());  // its keys have moved
    return begin_round(round_at_);
  }
  if (!is_last_round())
    return begin_round(
        std::min(now() + std::max(settings_.failover, now() - began_at_), began_at_ + within_));
  // The last round may have set off a fault that was waiting for an event.
  if (now() >= evidence().must_succeed_from) report(suspect());
}

// A definite refusal, as a shard would give, counts only if the keys can't have moved unseen: to a
// rival that is not asked, or to a new member.
bool FinalWrites::cannot_be_shard(NodeId node) const {
  const ServingNodes& serving = settings_.serving;
  const NodeSet rivals = serving.rivals_of(node);
  if (!has_own_keys() || (confirmed_ & rivals) != 0) return false;
  if (!contains(refused_, node)) return contains(twins(), node) || count_of(confirmed_) >= 2;
  return contains(twins(), node) && (rivals & ~nodes_) == 0 && (nodes_ & ~serving.asked) == 0;
}

void FinalWrites::report(NodeId node) {
  const bool is_certain = settings_.every_node_serves || cannot_be_shard(node);
  has_stuck_node_ = !is_certain;
  if (!is_certain) return;
  const std::string others = confirmed_ == 0 ? "" : format(", while {} does", first_of(confirmed_));
  verdict().violate(
      {.check = FinalReads::kEveryNode.name,
       .clause = FinalReads::kEveryNode.clause,
       .sentence = format("{} {}, but takes none for {} ms {}{}", node,
                          contains(have_written_, node) ? "used to take writes"
                                                        : "takes writes in a run without faults",
                          within_.us() / 1000, kAfterFaults, others),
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
