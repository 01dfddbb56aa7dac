#include "sim/harness/check/node_survey.h"

#include <algorithm>
#include <bit>

namespace quorate::sim {

namespace {

constexpr std::int64_t kMostKeys = 8;  // one of three shards then has a key in 96 % of the systems
constexpr std::int64_t kTurns = 2;
constexpr std::int64_t kFailoversToJoin = 4;  // the wait before refused keys are tried again

}  // namespace

bool is_confirmed_directly(const event::RequestEnded& write) {
  const auto& [request, answer] = write;
  return answer.outcome == Outcome::ok && (answer.by.is_none() || answer.by == request.node);
}

void NodeSurvey::on(const event::Settling& settling) {
  if (settings_.nodes == 0 || settling.next != event::Settling::Next::end || !settling.may_write)
    return;
  if (stage_ == Stage::unplanned) begin_next_stage();
  if (probes_.empty()) return;
  const Probe& probe = probes_.front();
  settling.next = event::Settling::Next::write;
  settling.wish = workload::Wish::probe;
  settling.node = probe.node;
  settling.not_before = stage_at_;
  if (probe.key) settling.key = keys_[*probe.key];
}

void NodeSurvey::on(const event::RequestEnded& ended) {
  if (!ended.request.is_probe || probes_.empty()) return;
  const auto [node, key] = probes_.front();
  probes_.pop_front();
  if (stage_ == Stage::turns) {
    if (!is_confirmed_directly(ended)) missed_turn_ |= bit(node);
  } else {
    name_keys(ended.request.key);
    if (is_confirmed_directly(ended)) taken_[node] |= KeySet{1} << *key;
  }
  // A node that leaves a write unanswered would make each further one wait, too.
  const bool is_silent =
      ended.answer.outcome != Outcome::ok && now() - ended.request.began_at >= settings_.failover;
  if (is_silent || contains(missed_turn_, node))
    std::erase_if(probes_, [node](const Probe& probe) { return probe.node == node; });
  while (probes_.empty() && stage_ != Stage::done) begin_next_stage();
}

void NodeSurvey::begin_next_stage() {
  stage_ = static_cast<Stage>(static_cast<int>(stage_) + 1);
  stage_at_ = now();
  if (stage_ == Stage::keys) {
    const std::int64_t for_each_node = (settings_.most_writes - 1) / count_of(settings_.nodes);
    keys_.resize(static_cast<std::size_t>(std::clamp<std::int64_t>(
        for_each_node - kTurns, 1, settings_.has_registers ? kMostKeys : 1)));
  }
  if (stage_ == Stage::refused_keys)
    stage_at_ = now() + microseconds(kFailoversToJoin * settings_.failover.us());
  if (stage_ == Stage::keys || stage_ == Stage::refused_keys) plan_missing_keys();
  if (stage_ == Stage::turns) plan_turns();
}

void NodeSurvey::plan_missing_keys() {
  for (const NodeId node : EachOf{settings_.nodes})
    for (std::size_t key = 0; key < keys_.size(); ++key)
      if ((taken_[node] >> key & 1) == 0) probes_.push_back({node, key});
}

// A node that has taken no key is asked, too: the system may refuse to overwrite one.
void NodeSurvey::plan_turns() {
  for (std::int64_t turn = 0; turn < kTurns; ++turn)
    for (const NodeId node : EachOf{settings_.nodes}) {
      Probe& probe = probes_.emplace_back(node);
      if (is_shard(node)) probe.key = std::countr_zero(taken_[node]);
    }
}

// A workload that overwrites its keys would choose the same one for each probe. Any other gives
// each probe a new key.
void NodeSurvey::name_keys(const std::string& first) {
  if (!settings_.has_registers || !keys_.front().empty() || !settings_.may_overwrite) return;
  for (std::size_t nth = 0; nth < keys_.size(); ++nth)
    keys_[nth] = nth == 0 ? first : 'k' + std::to_string(keys_.size() + nth);
}

bool NodeSurvey::is_shard(NodeId node) const {
  return taken_[node] != 0 && count_of(taken_[node]) < keys_.size();
}

std::optional<ServingNodes> NodeSurvey::result() const {
  if (stage_ != Stage::done) return {};
  ServingNodes serving{.asked = settings_.nodes};
  if (count_of(settings_.nodes & ~missed_turn_) < 2) return serving;
  serving.nodes = settings_.nodes & ~missed_turn_;
  serving.key = keys_.back();
  for (const NodeId node : EachOf{serving.nodes})
    if (!is_shard(node)) serving.take_any_key |= bit(node);
  const bool are_keys_comparable = !serving.key.empty() || serving.do_all_take_any_key();
  for (const NodeId node : EachOf{serving.nodes}) {
    if (!settings_.has_registers || taken_[node] == 0) continue;
    for (const NodeId other : EachOf{settings_.nodes & ~bit(node)}) {
      if (are_keys_comparable && taken_[other] == taken_[node] && contains(serving.nodes, other))
        serving.have_twin |= bit(node);
      if ((serving.key.empty() ? taken_[other] : taken_[other] & taken_[node]) == 0)
        serving.rivals[node.value() - 1] |= bit(other);
    }
  }
  return serving;
}

}  // namespace quorate::sim
