#include "sim/harness/workload/register_history.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "core/base/add_once.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"

namespace quorate::sim::workload {

namespace {

std::string excerpt(std::string_view text) {
  return text.empty() ? "\"\"" : reports::printable(text.substr(0, 24));
}

}  // namespace

void RegisterHistory::clear() {
  likely_order.clear();
  history_.clear();
  keys_.clear();
  values_.clear();
  spans_.clear();
  writes_.clear();
  lives_ = {};
  begun_before_life_ = {};
  has_updates_ = false;
}

void RegisterHistory::began(const Request& request) {
  spans_.push_back({request.client, request.began_at, request.began_at, request.is_final});
  writes_.emplace_back();
  linear::Operation op;
  op.kind = row_of(request.op).recorded_as;
  op.key = keys_.number(request.key);
  if (request.has_value()) op.value = value_of(request.value);
  if (request.op == OperationKind::cas)
    op.from = request.expects_absent ? linear::kNull : value_of(request.from);
  if (request.is_update()) {
    op.value = value_of(request.value);
    has_updates_ = true;
  }
  history_.begin(op);
}

void RegisterHistory::ended(const Request& request, const Answer& answer, Time at) {
  const linear::OpId op = request.number;
  spans_[op].ended_at = at;
  spans_[op].node = answer.by.is_none() ? request.node : answer.by;
  if (const NodeId node = spans_[op].node; !node.is_none()) {
    spans_[op].life = lives_[node];
    spans_[op].spans_crash = op < begun_before_life_[node];
  }
  writes_[op] = {request.session, request.sequence};
  if (answer.outcome == Outcome::error) return history_.end_failed(op);
  if (answer.outcome != Outcome::ok) return history_.end_unknown(op);
  if (request.op == OperationKind::get)
    return history_.end_ok_read(op, answer.has_value() ? value_of(answer.value()) : linear::kNull);
  if (request.op == OperationKind::cas) return history_.end_ok_cas(op, answer.changed());
  if (request.op == OperationKind::del && answer.has_count())
    return history_.end_ok_delete(op, answer.changed());
  if (request.is_update()) return history_.end_ok_update(op, value_of(result_of(*answer.reply)));
  history_.end_ok(op);
}

bool RegisterHistory::found_own_later(const Request& read) const {
  const std::vector<linear::Operation>& all = history_.operations;
  const linear::Operation& found = all[read.number];
  const auto wrote_it = [&](linear::OpId op) {
    return all[op].kind != OperationKind::get && all[op].key == found.key &&
           all[op].value == found.value;
  };
  if (found.value == linear::kNull) return false;
  linear::OpId later = read.number + 1;
  while (later < all.size() && !(spans_[later].client == read.client && wrote_it(later))) ++later;
  if (later == all.size()) return false;
  for (linear::OpId op = 0; op < all.size(); ++op)
    if (wrote_it(op) && (op < read.number || spans_[op].client != read.client)) return false;
  return std::ranges::none_of(
      all, [&](const linear::Operation& op) { return op.key == found.key && is_update(op.kind); });
}

bool RegisterHistory::is_outdated(const Request& read, std::string_view value) const {
  Time replaced_at{-1}, written_until{-1};
  for (linear::OpId id = 0; id < spans_.size(); ++id) {
    const linear::Operation& op = history_.operations[id];
    if (op.key != key_of(read) || !op.may_write()) continue;
    if (is_update(op.kind)) return false;
    if (op.held()) replaced_at = std::max(replaced_at, spans_[id].began_at);
    if (op.value == linear::kNull ? value.empty() : values_.text(op.value - kFirstValue) == value)
      written_until = std::max(written_until, op.held() ? spans_[id].ended_at : Time::never());
  }
  return written_until < replaced_at;
}

std::vector<linear::OpId> RegisterHistory::likely_operations() const {
  if (likely_order.empty()) return {};
  std::map<WriteId, linear::OpId> by_write;
  for (linear::OpId op = 0; op < spans_.size(); ++op) by_write[writes_[op]] = op;
  std::vector<linear::OpId> operations;
  for (const WriteId& write : likely_order)
    if (const auto found = by_write.find(write); found != by_write.end())
      operations.push_back(found->second);
  return operations;
}

Finding RegisterHistory::check() const {
  const linear::Strings strings{
      [this](linear::Value value) { return values_.text(value - kFirstValue); },
      likely_operations()};
  judge_.take(history_, has_updates_ ? &strings : nullptr);
  const linear::Key bad = judge_.first_bad();
  if (judge_.outcome() != linear::Outcome::not_linearizable)
    return {.is_undecided = judge_.outcome() == linear::Outcome::undecided};
  Finding finding{.check = "always_linearizable",
                  .sentence = "no order of these operations explains their answers",
                  .operations = judge_.contradiction(bad).must};
  for (const linear::OpId op : finding.operations) {
    finding.sentence += (op == finding.operations.front() ? ": " : "; ") + words(op);
    finding.at = std::max(finding.at, spans_[op].ended_at);
  }
  if (const auto anomaly = anomaly_in(history_, spans_, finding.operations))
    name(*anomaly, finding);
  return finding;
}

void RegisterHistory::name(const RegisterAnomaly& anomaly, Finding& finding) const {
  constexpr std::array kNames{kStaleRead, kLostWrite, "a write that came back, or was done twice",
                              "a refused write that has happened", "a value that nobody wrote"};
  const auto when = [](Time at) { return reports::virtual_time(at.us()); };
  const auto client = [&](linear::OpId op) {
    return "client " + std::to_string(spans_[op].client + 1);
  };
  const linear::Operation& read = history_.operations[anomaly.read];
  const OperationSpan& span = spans_[anomaly.read];
  finding.name = kNames[static_cast<std::size_t>(anomaly.kind)];
  std::string& text = finding.sentence = finding.name + ": at " + when(span.ended_at) + ' ' +
                                         client(anomaly.read) + " found " + shown(*read.seen()) +
                                         " in " + excerpt(keys_.text(read.key));
  if (anomaly.found != linear::kNone) {
    text += ", which " + client(anomaly.found) +
            (anomaly.newer == linear::kNone ? " had tried to write at " : " had written at ") +
            when(spans_[anomaly.found].began_at);
    add_once(finding.operations, anomaly.found);
  }
  if (anomaly.found == linear::kNone && *read.seen() != linear::kNull &&
      !add_write_to_other_key(anomaly.read, values_.text(*read.seen() - kFirstValue), finding))
    text += damage_to(read);
  if (anomaly.newer == linear::kNone) return;
  const linear::Operation& newer = history_.operations[anomaly.newer];
  // If a read has seen the value, its write is the last such one that began before that read ended.
  for (auto op = static_cast<linear::OpId>(spans_.size());
       newer.kind == OperationKind::get && op-- > 0;)
    if (const linear::Operation& one = history_.operations[op];
        one.kind != OperationKind::get && one.key == newer.key && one.value == newer.value &&
        spans_[op].began_at <= spans_[anomaly.newer].ended_at) {
      add_once(finding.operations, op);
      break;
    }
  const std::string write =
      newer.value == linear::kNull ? "the deletion" : "the write of " + shown(newer.value);
  text += ", although " +
          (newer.kind == OperationKind::get
               ? client(anomaly.newer) + " had read " + shown(newer.value)
               : write + " by " + client(anomaly.newer) + " was confirmed") +
          " at " + when(spans_[anomaly.newer].ended_at);
  if (newer.value != linear::kNull && anomaly.kind != RegisterAnomaly::Kind::came_back)
    finding.missed_value = values_.text(newer.value - kFirstValue);
  finding.is_loss = !finding.missed_value.empty() && anomaly.may_be_lost;
  finding.may_be_gone = !finding.missed_value.empty() && !anomaly.is_found_later;
}

bool RegisterHistory::add_write_to_other_key(linear::OpId read, std::string_view value,
                                             Finding& finding) const {
  for (auto op = static_cast<linear::OpId>(spans_.size()); op-- > 0;) {
    const linear::Operation& write = history_.operations[op];
    if (write.kind == OperationKind::get || is_update(write.kind) || write.value == linear::kNull ||
        write.key == history_.operations[read].key || spans_[op].began_at > spans_[read].ended_at ||
        values_.text(write.value - kFirstValue) != value)
      continue;
    finding.sentence += "; that is the value of client " + std::to_string(spans_[op].client + 1) +
                        "'s write to another key, " + excerpt(keys_.text(write.key)) + ", at " +
                        reports::virtual_time(spans_[op].began_at.us());
    add_once(finding.operations, op);
    return true;
  }
  return false;
}

// Empty unless the excerpt of the value that was read looks like that of a written one.
std::string RegisterHistory::damage_to(const linear::Operation& read) const {
  const std::string_view seen = values_.text(*read.seen() - kFirstValue);
  for (const linear::Operation& write : history_.operations) {
    if (write.kind == OperationKind::get || write.value == linear::kNull) continue;
    const std::string_view written = values_.text(write.value - kFirstValue);
    if (written == seen || excerpt(written) != excerpt(seen)) continue;
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(seen, written).in1 - seen.begin());
    return ", which differs from the written value at byte " + reports::grouped(same) + " of " +
           reports::grouped(written.size());
  }
  return {};
}

std::string RegisterHistory::shown(linear::Value wanted) const {
  return wanted == linear::kNull ? "nothing" : excerpt(values_.text(wanted - kFirstValue));
}

std::string RegisterHistory::words(linear::OpId op) const {
  const linear::Operation& operation = history_.operations[op];
  const OperationSpan& span = spans_[op];
  const std::string key = excerpt(keys_.text(operation.key));
  std::string text = "client " + std::to_string(span.client + 1);
  const std::string of(shown(operation.value));
  switch (operation.kind) {
    case OperationKind::get: text += " read " + of + " of " + key; break;
    case OperationKind::set:
    case OperationKind::del:
      text += operation.removed == linear::Removed::something ? " deleted something in "
              : operation.removed == linear::Removed::nothing ? " found nothing to delete in "
                                                              : " wrote " + of + " to ";
      text += key;
      break;
    case OperationKind::incr: text += " added " + of + " to " + key; break;
    case OperationKind::append: text += " appended " + of + " to " + key; break;
    case OperationKind::cas:
      text += std::string(operation.swapped ? " swapped " : " tried to swap ") +
              shown(operation.from) + " for " + of + " in " + key;
      break;
  }
  if (operation.result != linear::kNull) text += " and got " + shown(operation.result);
  if (operation.fate == linear::Fate::unknown) text += ", maybe";
  return text + " (from " + std::to_string(span.began_at.us() / 1000) + " ms on)";
}

}  // namespace quorate::sim::workload
