#include "sim/harness/workload/register_anomaly.h"

#include <algorithm>

namespace quorate::sim::workload {

namespace {

using linear::OpId;
using AnomalyKind = RegisterAnomaly::Kind;

// Names a read that has missed the value of `anomaly.newer`.
void name_miss(const linear::History& history, std::span<const OperationSpan> spans,
               RegisterAnomaly& anomaly) {
  const linear::Operation& newer = history.operations[anomaly.newer];
  const OperationSpan& read = spans[anomaly.read];
  const std::optional<linear::Value> older = history.operations[anomaly.read].seen();
  bool is_forgotten = read.is_final, has_gone_back = false, is_gone = read.is_final,
       was_under_way = false;
  for (OpId id = 0; id < spans.size(); ++id) {
    const linear::Operation& op = history.operations[id];
    if (op.key != newer.key) continue;
    const bool has_seen_it = op.seen() == newer.value;
    anomaly.is_found_later = has_seen_it && spans[id].ended_at > read.began_at;
    if (anomaly.is_found_later) return;
    is_gone = is_gone || (spans[id].is_final && spans[id].began_at >= read.began_at &&
                          op.kind == OperationKind::get && op.seen() == older);
    if (spans[id].node != read.node || (!has_seen_it && op.held() != newer.value)) continue;
    const bool is_of_earlier_life =
        spans[id].life < read.life || (has_seen_it && spans[id].spans_crash);
    // A node that has only passed a write on to the leader need not have it yet.
    is_forgotten = is_forgotten || is_of_earlier_life;
    has_gone_back = has_gone_back || (has_seen_it && !is_of_earlier_life);
    was_under_way = was_under_way || spans[id].spans_crash;  // its confirmation, at a crash
  }
  if (has_gone_back && anomaly.found != linear::kNone) {
    anomaly.kind = AnomalyKind::came_back;
  } else if (is_forgotten || has_gone_back || is_gone || was_under_way) {
    if (is_gone) anomaly.kind = AnomalyKind::lost_write;
    anomaly.may_be_lost = true;
  }
}

}  // namespace

std::optional<RegisterAnomaly> anomaly_in(const linear::History& history,
                                          std::span<const OperationSpan> spans,
                                          std::span<const OpId> contradiction) {
  if (contradiction.empty()) return {};
  const auto end_of = [&](OpId id) { return spans[id].ended_at; };
  RegisterAnomaly anomaly{.read = std::ranges::max(contradiction, {}, end_of)};
  const linear::Operation& read = history.operations[anomaly.read];
  const std::optional<linear::Value> seen = read.seen();
  if (!seen) return {};
  for (OpId id = 0; id < spans.size(); ++id) {
    const linear::Operation& op = history.operations[id];
    if (op.key != read.key || op.kind == OperationKind::get) continue;
    if (is_update(op.kind)) return {};
    if (op.value != seen || spans[id].began_at > end_of(anomaly.read)) continue;
    if (anomaly.found != linear::kNone || seen == history.initial) return {};
    anomaly.found = id;
  }
  if (seen != history.initial &&
      (anomaly.found == linear::kNone || !history.operations[anomaly.found].may_write())) {
    anomaly.kind =
        anomaly.found == linear::kNone ? AnomalyKind::invented_value : AnomalyKind::refused_write;
    return anomaly;
  }
  for (const OpId id : contradiction) {
    const std::optional<linear::Value> held = history.operations[id].held();
    if (held && held != seen && end_of(id) <= spans[anomaly.read].began_at && id != anomaly.read &&
        (anomaly.newer == linear::kNone || end_of(id) > end_of(anomaly.newer)))
      anomaly.newer = id;
  }
  if (anomaly.newer == linear::kNone) return {};
  name_miss(history, spans, anomaly);
  return anomaly;
}

}  // namespace quorate::sim::workload
