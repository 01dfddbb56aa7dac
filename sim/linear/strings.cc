#include "sim/linear/strings.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <string>
#include <tuple>

#include "sim/linear/string_value.h"

namespace quorate::sim::linear {

namespace {

std::uint32_t leading_number(std::string_view text) {
  std::uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// A request is the number of an operation that has asked it, and an answer that of one that got it.
// A state is empty for a missing key, and otherwise "<value that was written>+<bytes after it>".
class StringModel final : public Model {
 public:
  StringModel(const History& history, const Strings& strings)
      : history_(history), strings_(strings) {}

  std::string begin() const override { return state_of(history_.initial); }

  bool allows(std::string& state, const std::string& request,
              const std::string* answer) const override {
    const bool is_told = answer != nullptr;
    const Operation& op = history_.operations[leading_number(is_told ? *answer : request)];
    const Value written = leading_number(state);
    StringValue value{!state.empty(), bytes_of(written), state.substr(state.find('+') + 1)};
    if (op.kind == Kind::read) return !is_told || holds(value, op.value);
    if (op.kind == Kind::write) {
      state = state_of(op.value);
      return !is_told || op.removed == Removed::untold ||
             value.exists == (op.removed == Removed::something);
    }
    if (op.kind == Kind::cas) {
      const bool swaps = holds(value, op.from);
      if (swaps) state = state_of(op.value);
      return !is_told || swaps == op.swapped;
    }
    const std::string_view argument = bytes_of(op.value);
    const std::string result =
        op.kind == Kind::incr ? value.increment(argument) : value.append(argument);
    if (value.exists)
      state = std::to_string(value.written.empty() ? kNull : written) + '+' + value.appended;
    return !is_told || op.result == kNull || result == bytes_of(op.result);
  }

 private:
  static std::string state_of(Value value) {
    return value == kNull ? "" : std::to_string(value) + '+';
  }
  std::string_view bytes_of(Value value) const {
    return value == kNull ? std::string_view() : strings_.bytes_of(value);
  }
  bool holds(const StringValue& value, Value wanted) const {
    return wanted == kNull ? !value.exists : value.equals(bytes_of(wanted));
  }

  const History& history_;
  const Strings& strings_;
};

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
  using Traits = std::tuple<Kind, Value, Value, bool, Removed, Value>;

  std::string name(OpId id, const Traits& traits) {
    return std::to_string(first_.try_emplace(traits, id).first->second);
  }

  std::map<Traits, OpId> first_;
};

}  // namespace

ModelVerdict judge_string(const History& history, std::span<const Event> events,
                          const Strings& strings, const ModelLimits& limits) {
  ModelHistory of_key;
  std::vector<OpId> ids;  // in `history`, by those in `of_key`; ascending
  OperationNames names;
  for (const Event& event : events) {
    const Operation& op = history.operations[event.op];
    if (op.fate == Fate::failed || (op.fate == Fate::unknown && op.kind == Kind::read)) continue;
    if (!event.is_end) {
      of_key.begin(0, names.request(event.op, op));
      ids.push_back(event.op);
    } else if (op.fate == Fate::ok) {
      const auto place = std::ranges::lower_bound(ids, event.op) - ids.begin();
      of_key.end(static_cast<OpId>(place), names.answer(event.op, op));
    }
  }
  const StringModel model(history, strings);
  std::string state = model.begin();
  for (const OpId id : strings.likely_order) {
    if (!std::ranges::binary_search(ids, id)) continue;
    const std::string request = names.request(id, history.operations[id]);
    const std::string before = state;
    model.allows(state, request, nullptr);
    // The search never places an unanswered write that changes nothing, and would wait for it.
    if (state != before || history.operations[id].fate == Fate::ok)
      of_key.carried_out.push_back(request);
  }

  ModelVerdict verdict = judge(model, of_key, limits);
  for (OpId& op : verdict.contradiction) op = ids[op];
  verdict.why.clear();
  return verdict;
}

}  // namespace quorate::sim::linear
