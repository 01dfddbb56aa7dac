#include "sim/harness/linear/strings.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "sim/harness/linear/string_value.h"

namespace quorate::sim::linear {

namespace {

std::uint32_t leading_number(std::string_view text) {
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// A request is the number of an operation that has asked it, and an answer that of one that got it.
// A state is empty for a missing key, and otherwise the values that were written and appended,
// by their numbers, after the last sum if there is one: "+3+7", "42+7". So it is short, however
// long they are. All values that no answer begins with are one state, kUnseen: more appends can't
// make them visible, so their orders need not be told apart.
class StringModel final : public Model {
 public:
  StringModel(const History& history, std::span<const Event> events, const Strings& strings)
      : history_(history), strings_(strings) {
    for (const Event& event : events) {
      const Operation& op = history.operations[event.op];
      if (event.is_end || op.fate == Fate::failed) continue;
      if (op.kind == OperationKind::incr || op.result != kNull) is_any_value_seen_ = true;
      if (op.kind == OperationKind::get) seen_.push_back(bytes_of(op.value));
      if (op.kind == OperationKind::cas) seen_.push_back(bytes_of(op.from));
    }
    if (!is_any_value_seen_) std::ranges::sort(seen_);
  }

  std::string begin() const override { return state_of(history_.initial); }

  bool allows(std::string& state, const std::string& request,
              const std::string* answer) const override {
    return step(state, leading_number(answer != nullptr ? *answer : request), answer != nullptr);
  }

  // `is_told`: the operation's answer must fit, too.
  bool step(std::string& state, OpId id, bool is_told) const {
    const Operation& op = history_.operations[id];
    if (state == kUnseen && op.kind != OperationKind::set)
      return !is_told || (op.kind != OperationKind::get && !op.swapped);
    StringValue value = value_in(state);
    if (op.kind == OperationKind::get) return !is_told || holds(value, op.value);
    if (op.kind == OperationKind::set) {
      state = state_of(op.value);
      return !is_told || op.removed == Removed::untold ||
             value.exists == (op.removed == Removed::something);
    }
    if (op.kind == OperationKind::cas) {
      const bool swaps = holds(value, op.from);
      if (swaps) state = state_of(op.value);
      return !is_told || swaps == op.swapped;
    }
    const std::string_view argument = bytes_of(op.value);
    const std::string result =
        op.kind == OperationKind::incr ? value.increment(argument) : value.append(argument);
    if (op.kind == OperationKind::incr && result != kNotAnInteger && result != kOverflow)
      state = result;
    if (op.kind == OperationKind::append && result != kTooLong) state += state_of(op.value);
    if (value.exists && !may_be_seen(value)) state = kUnseen;
    return !is_told || op.result == kNull || result == bytes_of(op.result);
  }

 private:
  static constexpr std::string_view kUnseen = "?";

  bool may_be_seen(const StringValue& value) const {
    if (is_any_value_seen_) return true;
    std::span<const std::string_view> alike = seen_;
    std::size_t at = 0;
    for (const std::string_view piece : value.pieces) {
      const auto is_less = [&](std::string_view seen) { return seen.substr(at) < piece; };
      const auto has_piece = [&](std::string_view seen) {
        return seen.substr(at).starts_with(piece);
      };
      const auto first = std::partition_point(alike.begin(), alike.end(), is_less);
      alike = {first, std::partition_point(first, alike.end(), has_piece)};
      at += piece.size();
    }
    return !alike.empty();
  }
  static std::string state_of(Value value) {
    return value == kNull ? "" : '+' + std::to_string(value);
  }
  StringValue value_in(std::string_view state) const {
    std::size_t plus = state.find('+');
    StringValue value{!state.empty(), std::string(state.substr(0, plus))};
    for (; plus != std::string_view::npos; plus = state.find('+', plus + 1))
      value.pieces.push_back(bytes_of(leading_number(state.substr(plus + 1))));
    return value;
  }
  std::string_view bytes_of(Value value) const {
    return value == kNull ? std::string_view() : strings_.bytes_of(value);
  }
  bool holds(const StringValue& value, Value wanted) const {
    return wanted == kNull ? !value.exists : value.equals(bytes_of(wanted));
  }

  const History& history_;
  const Strings& strings_;
  bool is_any_value_seen_ = false;      // by its sum or its length
  std::vector<std::string_view> seen_;  // otherwise: what is read or expected by a cas, sorted
};

// Whether these writes, in this order, explain all answers. Each read takes the earliest place that
// fits it, so nothing is searched.
bool is_explained(const History& history, std::span<const Event> events,
                  std::span<const OpId> writes, const StringModel& model) {
  std::vector<std::string> states{model.begin()};  // after 0, 1, ... writes
  std::vector<OpId> newest{0};                     // of those writes
  // The number of writes up to and including an operation; of an open read, the least.
  std::vector<std::size_t> places(history.operations.size(), kNone);
  for (const OpId id : writes) {
    const Fate fate = history.operations[id].fate;
    if (fate == Fate::failed || std::exchange(places[id], states.size()) != kNone) return false;
    states.push_back(states.back());
    newest.push_back(std::max(newest.back(), id));
    if (!model.step(states.back(), id, fate == Fate::ok)) return false;
  }
  std::size_t passed = 0;  // the greatest place of what has ended
  OpId begun = 0;
  for (const auto& [id, is_end] : events) {
    const Operation& op = history.operations[id];
    std::size_t& place = places[id];
    if (!is_end) {
      begun = id;
      if (op.kind == OperationKind::get) place = passed;
    } else if (op.fate == Fate::ok) {
      while (op.kind == OperationKind::get && place < states.size() &&
             !model.step(states[place], id, true))
        ++place;
      if (place >= states.size() || newest[place] > begun) return false;
      passed = std::max(passed, place);
    }
  }
  return true;
}

// Gives operations that are alike one name, so that the search tries only one of them.
class OperationNames {
 public:
  std::string request(OpId id, const Operation& op) {
    return name(id, {op.kind, op.value, op.from, false, Removed::untold, kNone});
  }
  std::string answer(OpId id, const Operation& op) {
    return name(id, {op.kind, op.value, op.from, op.swapped, op.removed, op.result});
  }

 private:
  using Traits = std::tuple<OperationKind, Value, Value, bool, Removed, Value>;

  std::string name(OpId id, const Traits& traits) {
    return std::to_string(first_.try_emplace(traits, id).first->second);
  }

  std::map<Traits, OpId> first_;
};

}  // namespace

ModelVerdict judge_string(const History& history, std::span<const Event> events,
                          const Strings& strings, const ModelLimits& limits) {
  const StringModel model(history, events, strings);
  std::vector<OpId> likely = strings.likely_order;
  const Key key = history.operations[events.front().op].key;
  std::erase_if(likely, [&](OpId id) { return history.operations[id].key != key; });
  if (!likely.empty() && is_explained(history, events, likely, model)) return {};

  ModelHistory of_key;
  std::vector<OpId> ids;  // in `history`, by those in `of_key`; ascending
  OperationNames names;
  for (const Event& event : events) {
    const Operation& op = history.operations[event.op];
    if (op.fate == Fate::failed || (op.fate == Fate::unknown && op.kind == OperationKind::get))
      continue;
    if (!event.is_end) {
      of_key.begin(0, names.request(event.op, op));
      ids.push_back(event.op);
    } else if (op.fate == Fate::ok) {
      const auto place = std::ranges::lower_bound(ids, event.op) - ids.begin();
      of_key.end(static_cast<OpId>(place), names.answer(event.op, op));
    }
  }
  for (const OpId id : likely)
    of_key.carried_out.push_back(names.request(id, history.operations[id]));

  ModelVerdict verdict = judge(model, of_key, limits);
  for (OpId& op : verdict.contradiction) op = ids[op];
  verdict.why.clear();
  return verdict;
}

}  // namespace quorate::sim::linear
