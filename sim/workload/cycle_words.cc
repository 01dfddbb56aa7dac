#include "sim/workload/cycle_words.h"

#include <algorithm>

#include "sim/workload/transaction_text.h"

namespace quorate::sim::workload::txn {
namespace {

constexpr std::size_t kShownSteps = 16;

struct CycleName {
  std::string name, term, story;
};

CycleName name_of(const Path& cycle) {
  using enum Dependency;
  const auto count = [&](Dependency kind) { return std::ranges::count(cycle, kind, &Edge::kind); };
  Edge before = cycle.back(), missed;  // an rw, if there is one, and the edge that leads to it
  Edge into_reader;
  bool has_adjacent = false, is_stale = false;
  for (const Edge& edge : cycle) {
    if (edge.kind == rw) {
      missed = edge, into_reader = before;
      has_adjacent |= before.kind == rw;
      is_stale |= before.kind == real_time;
    }
    before = edge;
  }
  std::string term = has_adjacent ? "G2-item" : "G-nonadjacent";
  if (count(rw) < 2) term = count(rw) == 1 ? "G-single" : count(wr) > 0 ? "G1c" : "G0";
  const bool is_one_key = missed.key == into_reader.key;

  if (std::ranges::count(cycle, kUnseen, &Edge::place) > 0)
    return {"write conflict", "G-SI", "concurrent transactions appended to the same key"};
  if (is_stale)
    return {"stale read", term + " with real time", "a read missed what was done before it began"};
  if (count(real_time) > 0)
    return {"time travel", term + " with real time",
            "a transaction took effect before one that had ended when it began"};
  if (term == "G0") return {"dirty write", term, "transactions appended in conflicting orders"};
  if (term == "G1c")
    return {"circular information flow", term, "transactions saw each other's appends"};
  if (is_one_key && (has_adjacent ? cycle.size() == 2 : count(rw) == 1 && into_reader.kind == ww))
    return {"lost update", "G-single",
            "a transaction read a key and appended to it, but missed another append in between"};
  if (has_adjacent) return {"write skew", term, "transactions missed each other's appends"};
  if (count(rw) > 1) return {"long fork", term, "transactions saw appends in conflicting orders"};
  if (is_one_key) return {"non-repeatable read", term, "a transaction read two versions of a key"};
  return {"read skew", term, "a transaction missed an append of one that it depends on"};
}

std::string reason_of(const Edge& edge, const std::vector<Key>& keys, const std::string& from,
                      const std::string& to) {
  if (edge.kind == Dependency::real_time) return from + " ended before " + to + " began";
  const Key& key = keys[edge.key];
  const std::string name = shown_word(key.name);
  if (edge.place == kUnseen)
    return from + " and " + to + " both appended to " + name + "; suppose that " + from +
           " was first (no read tells, and every order gives a cycle)";
  const std::string appended =
      edge.place == 0
          ? ""
          : from + " appended " + shown_word(key.at(edge.place - 1).value) + " to " + name;
  if (edge.kind == Dependency::wr) return appended + ", and " + to + " read it";
  auto next = std::ranges::lower_bound(key.appends, edge.to, {}, &Append::transaction);
  while (next->place < edge.place) ++next;
  const std::string value = shown_word(next->value);
  if (edge.kind == Dependency::rw)
    return from + " read " + name + " without " + value + ", which " + to + " appended";
  return appended + ", and " + to + " appended " + value + " after it" +
         (next->place == kUnseen ? " (no read shows " + value + ")" : "");
}

std::string words_of(const Operation& operation) {
  std::vector<Step> steps;
  parse_request(operation.request, steps);
  const bool is_ok = operation.fate == Fate::ok && parse_answer(operation.answer, steps);
  std::string words;
  for (std::size_t at = 0; at < std::min(steps.size(), kShownSteps); ++at) {
    const auto& [is_append, key, text] = steps[at];
    words += (at == 0 ? "" : "; ") + ((is_append ? "append " : "read ") + shown_word(key));
    if (is_append || is_ok) words += is_append ? " " + shown_word(text) : " = " + shown_list(text);
  }
  if (steps.size() > kShownSteps) words += "; ...";
  return is_ok ? words : words + " (no answer, but a read shows that it committed)";
}

}  // namespace

Finding explain_cycle(const History& history, const std::vector<Key>& keys, Path cycle,
                      std::string_view promise) {
  constexpr const char* kEdgeWords[] = {"", "ww", "wr", "rw", "real time"};  // by Dependency
  std::ranges::rotate(cycle, std::ranges::min_element(cycle, {}, &Edge::from));
  const auto [name, term, story] = name_of(cycle);
  Finding finding{"always_isolated", name,
                  name + " (" + term + "), which " + std::string(promise) + " forbids: " + story};
  for (std::size_t at = 0; at < cycle.size(); ++at) {
    const Edge& edge = cycle[at];
    const std::string from = "T" + std::to_string(at + 1);
    const std::string to = "T" + std::to_string((at + 1) % cycle.size() + 1);
    finding.operations.push_back(edge.from);
    finding.cycle.push_back({edge.from, from, history[edge.from].origin(),
                             words_of(history[edge.from]), kEdgeWords[static_cast<int>(edge.kind)],
                             reason_of(edge, keys, from, to)});
  }
  return finding;
}

}  // namespace quorate::sim::workload::txn
