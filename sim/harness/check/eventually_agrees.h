// Keeps a run going until the states of the voters are equal.
//
// Some protocols commit old entries only together with a new one, and so need another write. Others
// announce a commit only in the next heartbeat, and so need an idle period. A client therefore
// writes at doubling intervals, and not at all in the second half of the time limit.
#pragma once

#include <map>
#include <optional>

#include "sim/harness/check/check.h"
#include "sim/harness/world/voters.h"

namespace quorate::sim {

class EventuallyAgrees : public Check {
 public:
  static constexpr About kAbout{"eventually_agrees", "L1", kAnyLeader,
                                "all nodes come to the same `state()` when the faults are over"};

  void on(const event::TurnOver& turn) { forget(turn.node); }
  void on(const event::NodeDown& down) { forget(down.node); }
  void on(const event::CarriedOut& done) {
    if (!contains(have_values_, done.node) && done.command.contains("SET "))
      have_values_ |= bit(done.node);
  }

  void on(const event::Settling& settling) {
    using Next = event::Settling::Next;
    if (!settling.may_write || settling.next != Next::end) return;
    const Time deadline = settling.first_deadline(evidence());
    const Duration half = microseconds(settling.within.us() / 2);
    if (!difference_.empty() && now() > std::max(deadline, evidence().answered_at + half))
      return report("{} within {} ms {}", difference_, settling.within.us() / 1000,
                    kAfterFaultsAndRequests);
    if (std::exchange(has_changed_, false)) difference_ = difference(settling.gone);
    if (difference_.empty()) return;
    const bool has_rested =
        now() >= evidence().answered_at + rest_ || world().next_at() == Time::never();
    const bool writes = has_rested && rest_ < half && now() + half < deadline;
    if (writes) rest_ = rest_ + rest_;
    settling.next = writes ? Next::write : Next::wait;
  }

  void on(const event::RunEnded& ended) const {
    if (!difference_.empty() && evidence().quorum_is_possible(ended.gone))
      report("there are no more events, but {}", difference_);
  }

 private:
  // Shortens `state` for a message, so that its first difference from `other` stays visible.
  static std::string from_difference(const std::string& state, const std::string& other) {
    if (state.empty()) return "(empty)";
    constexpr std::ptrdiff_t kContext = 24;  // bytes
    const std::ptrdiff_t same = std::ranges::mismatch(state, other).in1 - state.begin();
    return same <= 2 * kContext ? shown(state)
                                : "..." + shown({state.begin() + same - kContext, state.end()});
  }

  // Drops the node whose state most running voters share, if there is one.
  NodeSet without_majority(NodeSet nodes) const {
    std::map<std::string, NodeSet> by_state;
    NodeSet running = 0;
    for (const NodeId node : EachOf{Voters(world()).current()}) {
      if (!world().is_up(node)) continue;
      running |= bit(node);
      by_state[evidence().state(node)] |= bit(node);
    }
    for (const auto& [state, holders] : by_state)
      if (2 * count_of(holders) > count_of(running)) return nodes & ~holders;
    return nodes;
  }

  void report(const char* sentence, const auto&... parts) const {
    Violated violated = violation(sentence, parts...);
    violated.nodes = count_of(differing_) > 1 ? without_majority(differing_) : differing_;
    verdict().violate(std::move(violated));
  }

  void forget(NodeId node) {
    states_[node].reset();
    has_changed_ = true;
  }

  std::string difference(NodeSet gone) {
    const NodeSet compared = Voters(world()).current() & ~gone;
    const std::string* first = nullptr;
    NodeId whose;
    for (const NodeId node : evidence().nodes) {
      if (!contains(compared, node)) continue;
      differing_ = bit(node);
      if (!world().is_up(node)) return format("{} is down", node);
      std::optional<std::string>& state = states_[node];
      if (!state) state = evidence().state(node);
      if (state->empty() && !contains(have_values_, node)) continue;
      if (first == nullptr) {
        first = &*state;
        whose = node;
      } else if (*state != *first) {
        differing_ |= bit(whose);
        return format("{} has the state {}, and {} {}", node, from_difference(*state, *first),
                      whose, from_difference(*first, *state));
      }
    }
    return {};
  }

  PerNode<std::optional<std::string>> states_;  // cached until the node's next turn
  // The nodes that have applied a write. Unlike a witness node, they store values, so their state
  // is compared even if it is empty.
  NodeSet have_values_ = 0;
  bool has_changed_ = true;
  std::string difference_;            // the result of the last comparison; empty: no difference
  NodeSet differing_ = 0;             // the nodes that `difference_` names
  Duration rest_ = milliseconds(50);  // the wait before the next write
};

}  // namespace quorate::sim
