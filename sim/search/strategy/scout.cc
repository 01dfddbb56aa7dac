#include "sim/search/strategy/scout.h"

#include <algorithm>
#include <utility>

#include "sim/fault/lineage.h"

namespace quorate::sim {

namespace {

// What takes about as long as one event.
constexpr std::uint64_t kStoredBytesPerEvent = 200;
constexpr std::uint64_t kEventsToSetUp = 400;

bool is_notable(FactKind kind) {
  return !is_routine(kind) && kind != FactKind::shipped && kind != FactKind::forwarded &&
         kind != FactKind::reads_confirmed && kind != FactKind::answer_kept;
}

template <class... Small>
std::uint64_t packed(Small... values) {
  std::uint64_t all = 1;
  ((all = all << 8 | static_cast<std::uint64_t>(values)), ...);
  return all;
}

std::uint64_t reason_of(const Fact& fact) {
  switch (fact.kind) {
    case FactKind::ack_refused:
    case FactKind::request_refused:
    case FactKind::had_no_effect: return fact.a;
    case FactKind::stood:
    case FactKind::vote_given:
    case FactKind::vote_refused:
    case FactKind::stepped_down: return fact.b;
    default: return 0;
  }
}

}  // namespace

void Scout::struck(Time, const PlannedFault& fault) {
  note(Sort::fault_pair, std::exchange(last_fault_, packed(fault.kind)), packed(fault.kind));
  note(Sort::fault_in_state, packed(fault.kind, fault.part, fault.ack, fault.torn),
       state_at(fault.node));
}

void Scout::decided(Time, NodeId node, const Facts& facts) {
  // Nothing is routine for a leader that has been replaced and does not know it.
  const bool is_stale = !leads_[node].is_none() && leads_[node] < newest_;
  for (const Fact& fact : facts)
    if (is_stale || is_notable(fact.kind)) note_decision(node, packed(fact.kind, reason_of(fact)));
  const World& world = runner_.world();
  if (!world.has_own_nodes() && world.leads(node) != leads_[node])
    note_decision(node, packed(leads_[node].is_none(), last_fault_));
}

void Scout::reached(std::string_view probe, std::uint64_t count) {
  Digest name;
  name.add(as_bytes(probe));
  for (std::uint64_t magnitude = 0; count > 0; count /= 4)
    note(Sort::probe, name.value(), magnitude++);
}

Trail Scout::finish() {
  for (std::size_t i = 0; i < kProbes; ++i)
    if (const std::uint64_t count = runner_.probes().count(static_cast<ProbeId>(i)); count > 0)
      reached(probe_names()[i], count);
  const World& world = runner_.world();
  trail_.cost = kEventsToSetUp + world.happenings();
  for (std::uint32_t n = 1; n <= world.node_count(); ++n)
    trail_.cost += world.disk(NodeId(n)).file.size() / kStoredBytesPerEvent;
  return std::move(trail_);
}

void Scout::note(Sort sort, std::uint64_t one, std::uint64_t other) {
  const auto situation = static_cast<Situation>(mix(mix(packed(one, sort)) + other));
  if (seen_[situation]) return;
  seen_[situation] = true;
  constexpr auto kPoints = static_cast<std::int64_t>(lineage::kBranch.count);
  const std::int64_t window_us = runner_.plan().fault_window_ms * 1000;
  const std::int64_t now_us = runner_.world().now().us();
  const std::int64_t point = now_us < window_us ? now_us * kPoints / window_us + 1 : kPoints;
  trail_.sightings.push_back({situation, static_cast<std::uint16_t>(point)});
}

void Scout::note_decision(NodeId node, std::uint64_t decision) {
  leads_[node] = runner_.world().leads(node);
  newest_ = std::max(newest_, leads_[node]);
  note(Sort::decision_pair, std::exchange(last_decision_[node], decision), decision);
  note(Sort::decision_in_state, decision, state_at(node));
  note(Sort::decision_on_log, decision, log_at(node));
}

std::uint64_t Scout::state_at(NodeId node) const {
  const World& world = runner_.world();
  int down = 0, leaders = 0;
  for (std::uint32_t n = 1; n <= world.node_count(); ++n) {
    if (!world.is_up(NodeId(n)))
      ++down;
    else if (!leads_[NodeId(n)].is_none())
      ++leaders;
  }
  return packed(down > 0, std::min(leaders, 2), leads_[node].is_none(),
                leads_[node]<newest_, world.disk(node).unsynced().value()> 0);
}

std::uint64_t Scout::log_at(NodeId node) const {
  const Ledger& ledger = runner_.evidence().ledger;
  const DiskLog& log = runner_.evidence().logs[node];
  const Lsn common = std::min(log.last(), ledger.committed());
  const bool diverges = common > log.base() && !log.has(common, ledger.chain(common));
  return packed(diverges, log.last() < ledger.committed(), log.last() > ledger.committed(),
                log.last() == log.base(), log.generation() < newest_, log.is_broken());
}

}  // namespace quorate::sim
