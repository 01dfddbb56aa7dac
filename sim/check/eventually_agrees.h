// Keeps a run going until the states of the nodes are equal. Some protocols commit what is
// old only with what is new, so a client writes on while they differ.
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

class EventuallyAgrees : public Check {
 public:
  static constexpr About kAbout{"eventually_agrees", "L1", kAnyLeader,
                                "all nodes come to the same `state()` when the faults are over"};

  void on(const event::Settling& settling) {
    using Next = event::Settling::Next;
    if (!settling.may_write || settling.next != Next::end) return;
    difference_ = difference(settling.gone);
    if (difference_.empty()) return;
    if (now() > settling.first_deadline(evidence()))
      return violate("{} within {} ms after the last fault and the last request", difference_,
                     settling.within.us() / 1000);
    settling.next = now() < evidence().answered_at + kLearns ? Next::wait : Next::write;
  }

  void on(const event::RunEnded& ended) const {
    if (!difference_.empty() && evidence().quorum_is_possible(ended.gone))
      violate("there are no more events, but {}", difference_);
  }

 private:
  // Followers learn of a commit from the leader's next message, so they are given this time.
  static constexpr Duration kLearns = milliseconds(50);

  std::string difference(NodeSet gone) const {
    std::string first;
    NodeId whose;
    for (const NodeId node : evidence().nodes) {
      if (contains(gone, node)) continue;
      if (!world().is_up(node)) return format("{} is down", node);
      const std::string state = evidence().state(node);
      if (first.empty()) {
        first = state;
        whose = node;
      } else if (!state.empty() && state != first) {
        return format("{} has the state {}, and {} {}", node, shown(state), whose, shown(first));
      }
    }
    return {};
  }

  std::string difference_;  // when it last looked
};

}  // namespace quorate::sim
