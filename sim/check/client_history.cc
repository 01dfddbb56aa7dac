#include "sim/check/client_history.h"

#include <algorithm>
#include <map>
#include <utility>

#include "reports/utf8.h"

namespace quorate::sim {

namespace {

std::string excerpt(std::string_view text) {
  return text.empty() ? "\"\"" : reports::printable(text.substr(0, 24));
}

}  // namespace

void ClientHistory::begin(std::uint32_t clients, const linear::Model* model) {
  model_ = model;
  commands_ = {};
  history_.clear();
  keys_.clear();
  values_.clear();
  open_.resize(clients);
  spans_.clear();
  has_updates_ = false;
}

void ClientHistory::began(const Request& request) {
  std::vector<linear::OpId>& open = open_[request.client];
  if (open.size() <= request.place) open.resize(request.place + std::size_t{1});
  spans_.push_back({request.client, request.began_at, request.began_at});
  if (model_ != nullptr) {
    open[request.place] =
        commands_.begin(request.client + 1, text_of(request), request.began_at.us());
    return;
  }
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
  open[request.place] = history_.begin(op);
}

void ClientHistory::ended(const Request& request, const Answer& answer, Time at) {
  const linear::OpId op = id(request);
  spans_[op].ended_at = at;
  spans_[op].write = {request.session, request.sequence};
  if (model_ != nullptr) {
    if (answer.outcome == Outcome::error) commands_.end_failed(op);
    if (answer.outcome == Outcome::ok) commands_.end(op, answer.text());
    return;
  }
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

void ClientHistory::carried_out(std::uint64_t index, std::string_view command) {
  if (model_ != nullptr && index == commands_.carried_out.size() + 1)
    commands_.carried_out.emplace_back(command);
}

bool ClientHistory::found_own_later(const Request& read) const {
  const std::vector<linear::Operation>& all = history_.operations;
  const linear::Operation& found = all[id(read)];
  const auto wrote_it = [&](linear::OpId op) {
    return all[op].kind != OperationKind::get && all[op].key == found.key &&
           all[op].value == found.value;
  };
  if (found.value == linear::kNull) return false;
  linear::OpId later = id(read) + 1;
  while (later < all.size() && !(spans_[later].client == read.client && wrote_it(later))) ++later;
  if (later == all.size()) return false;
  for (linear::OpId op = 0; op < all.size(); ++op)
    if (wrote_it(op) && (op < id(read) || spans_[op].client != read.client)) return false;
  return std::ranges::none_of(
      all, [&](const linear::Operation& op) { return op.key == found.key && is_update(op.kind); });
}

std::vector<linear::OpId> ClientHistory::operations_of(std::span<const WriteId> writes) const {
  if (writes.empty()) return {};
  std::map<WriteId, linear::OpId> by_write;
  for (linear::OpId op = 0; op < spans_.size(); ++op) by_write[spans_[op].write] = op;
  std::vector<linear::OpId> operations;
  for (const WriteId& write : writes)
    if (const auto found = by_write.find(write); found != by_write.end())
      operations.push_back(found->second);
  return operations;
}

ClientHistory::Finding ClientHistory::judge(std::span<const WriteId> likely) const {
  if (model_ != nullptr) {
    const linear::ModelVerdict verdict = linear::judge(*model_, commands_);
    if (verdict.outcome != linear::Outcome::not_linearizable)
      return {verdict.outcome == linear::Outcome::undecided};
    return {false, verdict.why, last_end(verdict.contradiction), verdict.contradiction};
  }
  const linear::Strings strings{
      [this](linear::Value value) { return values_.text(value - kFirstValue); },
      operations_of(likely)};
  judge_.take(history_, has_updates_ ? &strings : nullptr);
  const linear::Key bad = judge_.first_bad();
  if (judge_.outcome() != linear::Outcome::not_linearizable)
    return {judge_.outcome() == linear::Outcome::undecided};
  const std::vector<linear::OpId> operations = judge_.contradiction(bad).must;
  std::string text;
  for (const linear::OpId op : operations) text += (text.empty() ? "" : "; ") + words(op);
  return {false, "no order of these operations explains their answers: " + text,
          last_end(operations), operations};
}

Time ClientHistory::last_end(const std::vector<linear::OpId>& operations) const {
  Time last;
  for (const linear::OpId op : operations) last = std::max(last, spans_[op].ended_at);
  return last;
}

std::string ClientHistory::shown(linear::Value wanted) const {
  return wanted == linear::kNull ? "nothing" : excerpt(values_.text(wanted - kFirstValue));
}

std::string ClientHistory::words(linear::OpId op) const {
  const linear::Operation& operation = history_.operations[op];
  const Span& span = spans_[op];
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

}  // namespace quorate::sim
