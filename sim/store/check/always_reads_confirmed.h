// Checks that a majority confirmed the leader for each read. A missing confirmation is easier to
// catch than a stale read, which needs a second leader and a write at just the right moment.
//
// S28: Between the arrival of a read and its answer, a majority confirms the elected leader. A
// leader serves only after an entry of its own generation is committed.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysReadsConfirmed : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_reads_confirmed", "S28", kElectedLeader,
      "a read is answered only after a majority has confirmed a leader that knows all commits"};

  void on(const event::Said& said) {
    if (said.is(TappedKind::confirmed)) confirmed_at_[said.node] = now();
  }

  void on(const event::Answered& answered) const {
    if (answered.outcome != Outcome::ok || answered.request.is_write()) return;
    const auto followers = std::ranges::count_if(evidence().nodes, [&](NodeId node) {
      return confirmed_at_[node] >= answered.exchange.reached_at;
    });
    if (1 + followers < evidence().quorum)
      near_miss(
          "{} answered a read, but since it arrived only {} of {} nodes have confirmed a leader",
          answered.node, 1 + followers, world().node_count());
  }

  void on(const event::Decided<FactKind::serving>& fact) const {
    if (fact.lsn >= ledger().committed())
      near_miss("{} serves clients before its first entry, {}, is committed", fact.node,
                fact.lsn.next());
  }

 private:
  PerPeer<Time> confirmed_at_{};
};

}  // namespace quorate::sim
