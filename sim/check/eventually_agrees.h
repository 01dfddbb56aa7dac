// Keeps a run going until the states of the nodes are equal.
//
// Some protocols commit old entries only with a new one, and so need another write. Others tell
// followers of a commit only with the next heartbeat, and so need a rest. A client therefore writes
// at intervals that double, and not at all in the second half of the time.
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
    const Time deadline = settling.first_deadline(evidence());
    const Duration half = microseconds(settling.within.us() / 2);
    if (!difference_.empty() && now() > std::max(deadline, evidence().answered_at + half))
      return violate("{} within {} ms after the last fault and the last request", difference_,
                     settling.within.us() / 1000);
    difference_ = difference(settling.gone);
    if (difference_.empty()) return;
    const bool has_rested =
        now() >= evidence().answered_at + rest_ || world().next_at() == Time::never();
    const bool writes = has_rested && rest_ < half && now() + half < deadline;
    if (writes) rest_ = rest_ + rest_;
    settling.next = writes ? Next::write : Next::wait;
  }

  void on(const event::RunEnded& ended) const {
    if (!difference_.empty() && evidence().quorum_is_possible(ended.gone))
      violate("there are no more events, but {}", difference_);
  }

 private:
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

  std::string difference_;            // when it last looked
  Duration rest_ = milliseconds(50);  // before the next write
};

}  // namespace quorate::sim
