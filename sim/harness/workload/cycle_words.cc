#include "sim/harness/workload/cycle_words.h"

#include <algorithm>

#include "sim/harness/workload/transaction_text.h"

namespace quorate::sim::workload::txn {
namespace {

constexpr std::size_t kShownSteps = 16;

struct CycleName {
  std::string name, term, story;
};

CycleName name_of(const Path& cycle) {
  using enum Dependency;
  const auto count = [&](Dependency kind) { return std::ranges::count(cycle, kind, &Edge::kind); };
  // Is there an edge of that kind into a transaction that an rw leaves, perhaps about the same key?
  const auto precedes_rw = [&](Dependency kind, bool on_its_key = false) {
    for (std::size_t at = 0; at < cycle.size(); ++at) {
      const Edge &in = cycle[at], &out = cycle[(at + 1) % cycle.size()];
      if (in.kind == kind && out.kind == rw && (!on_its_key || in.key == out.key)) return true;
    }
    return false;
  };
  std::string term = precedes_rw(rw) ? "G2-item" : "G-nonadjacent";
  if (count(rw) < 2) term = count(rw) == 1 ? "G-single" : count(wr) > 0 ? "G1c" : "G0";
  if (count(real_time) > 0) term += " with real time";

  if (std::ranges::contains(cycle, kUnseen, &Edge::place))
    return {"write conflict", "G-SI", "concurrent transactions appended to the same key"};
  if (precedes_rw(real_time))
    return {"stale read", term, "a transaction missed an append that took effect before it began"};
  if (count(real_time) > 0)
    return {"time travel", term, "a transaction took effect before one that ended before it began"};
  if (count(rw) + count(wr) == 0)
    return {"dirty write", term, "transactions each appended before the other"};
  if (count(rw) == 0) return {"circular information flow", term, "transactions saw each other"};
  if (cycle.size() == 2 && precedes_rw(rw, true))
    return {"lost update", "G-single in either order",
            "two transactions read the same version of a key, and both appended to it"};
  if (precedes_rw(rw)) return {"write skew", term, "transactions missed each other's appends"};
  if (count(rw) > 1) return {"long fork", term, "transactions saw appends in different orders"};
  if (precedes_rw(ww, true))
    return {"lost update", term, "a transaction appended to a key that had changed since its read"};
  if (precedes_rw(wr, true))
    return {"non-repeatable read", term, "a transaction read two versions of one key"};
  return {"read skew", term, "a transaction came after another, but missed one of its appends"};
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
  std::rotate(cycle.begin(), std::ranges::min_element(cycle, {}, &Edge::from), cycle.end());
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
