// Counts the probes (probes.h) that can't be recognized from a single Fact. It receives the same
// events as a check.
#pragma once

#include <utility>

#include "sim/store/check/probes.h"
#include "sim/store/check/store_events.h"

namespace quorate::sim {

class ProbeCounter : public Probes {
 public:
  ProbeCounter() = default;
  explicit ProbeCounter(const StoreEvidence& evidence)
      : Probes(evidence.config().profile), evidence_(&evidence) {}

  void on(const event::Appended& appended) {
    const DiskLog::Added& added = appended.added;
    if (added.op == Op::cut && added.cut_last > added.record->lsn)
      saw(sometimes("entry_overwritten"));
    if (added.op == Op::snapshot)
      saw(added.installs ? sometimes("snapshot_installed") : sometimes("snapshot_taken"));
  }

  void on(const event::Said& said) {
    if (said.leads() && said.frame.generation > newest_led_) {
      if (!newest_led_.is_none() && count(sometimes("several_elections")) == 0)
        saw(sometimes("several_elections"));
      newest_led_ = said.frame.generation;
    }
    if (said.votes() &&
        std::exchange(voted_in_[said.node], said.frame.proposed) == said.frame.proposed)
      saw(sometimes("vote_given_again"));
  }

  void on(const event::Decided<FactKind::quorum_reached>& fact) {
    if (!evidence_->is(kFixedLeader) || fact.a + 1 >= evidence_->nodes.size()) return;
    for (const NodeId node : evidence_->nodes)
      if (!evidence_->world->is_up(node)) return saw(sometimes("quorum_with_follower_down"));
  }
  void on(const event::Decided<FactKind::adopted>& fact) {
    adopted_in_[fact.node] = evidence_->logs[fact.node].generation();
  }
  void on(const event::Decided<FactKind::serving>& fact) {
    if (adopted_in_[fact.node] == evidence_->logs[fact.node].generation())
      saw(sometimes("adopted_log_committed"));
    for (const NodeId node : evidence_->nodes) {
      const Node* other = running_node(*evidence_->world, node);
      if (node != fact.node && other != nullptr && other->leads() && other->is_serving())
        return saw(sometimes("two_leaders_at_once"));
    }
  }

  void on(const event::Answered& answered) {
    const auto& [node, line, exchange, request, reply, outcome, deadline] = answered;
    if (!evidence_->is(kFixedLeader)) return;
    if (outcome == Outcome::timeout) {
      saw(sometimes("write_timed_out"));
      if (line.reached > request.nth) saw(sometimes("timeout_while_others_wait"));
    } else if (outcome == Outcome::ok && request.is_write()) {
      saw(sometimes("write_ok"));
      if (evidence_->answers.timeout > 0) saw(sometimes("write_ok_after_timeout"));
      if (line.timed_out_last) saw(sometimes("write_ok_right_behind_a_timeout"));
      if (exchange.answered_at == deadline) saw(sometimes("ack_at_the_deadline"));
    } else if (outcome == Outcome::ok) {
      saw(sometimes("read_answered"));
      if (exchange.was_behind) saw(sometimes("read_waited_for_its_turn"));
    }
    const Time paused_until = evidence_->world->paused_until(node);
    if (exchange.answered_at >= paused_until && paused_until > deadline)
      saw(sometimes("node_paused_over_deadline"));
  }

  void on(const event::ExchangeEnded& ended) {
    const Request& request = ended.request;
    if (ended.answer.outcome == Outcome::ok && evidence_->is(kElectedLeader))
      saw(request.is_write() ? sometimes("write_ok") : sometimes("read_answered"));
    if (ended.answer.outcome == Outcome::lost) saw(sometimes("request_lost"));
    if (ended.unanswered != nullptr && request.nth > evidence_->lines[request.client].answered + 1)
      saw(sometimes("several_requests_lost"));
  }

 private:
  const StoreEvidence* evidence_ = nullptr;
  Generation newest_led_;
  PerPeer<Generation> voted_in_{};
  PerPeer<Generation> adopted_in_{};
};

}  // namespace quorate::sim
