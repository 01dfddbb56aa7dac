// Compares the log that a node recovers with the simulator's record of what the node has written,
// and of which bytes a fault has changed since.
//
// S7: After a start, a node's log equals the contents of its file up to the first break. The rest
// is truncated, and that is synced before the node starts. If the break is before the mark, the
// node reports a loss, and is in doubt until it has caught up (S30). A power loss alone never
// causes doubt. A break in records that the mark's snapshot covers loses nothing, if that snapshot
// is intact, but the node reports it.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysRecoveryIsHonest : Diagnostic {
  static constexpr About kAbout{
      "always_recovery_is_honest", "S7", kAnyLeader,
      "after a start a node's log is what its file holds, and nothing intact is cut"};

  void on(const event::Decided<FactKind::started>& fact) const {
    const DiskLog& own = log(fact.node);
    if (fact.lsn != own.last())
      violate("{} started with a log up to {}, but its file has records up to {}", fact.node,
              fact.lsn, own.last());
    if (const Lsn broken = own.first_broken_record(); !broken.is_none())
      violate("{} started with {}, which is broken in its file", fact.node, broken);
    // A real disk could bring the tail back, between the records that are written next.
    if (contains(has_unsynced_cut_, fact.node))
      near_miss("{} started before the cut of its torn tail was durable", fact.node);
    if (contains(has_covered_break_, fact.node) && !has_decided(fact.node, FactKind::covered_break))
      near_miss("{} has not reported a break in the records that its snapshot covers", fact.node);
  }

  void on(const event::Started& started) {
    const DiskLog& own = log(started.node);
    const SyncMark& mark = evidence().servers->folder(started.node).mark();
    has_covered_break_ &= ~bit(started.node);
    if (contains(evidence().bit_flipped, started.node) && mark.search_below <= mark.start &&
        own.first_break(mark.start) < mark.covered_below &&
        own.has_intact_snapshot_at(mark.covered_below))
      has_covered_break_ |= bit(started.node);
  }
  void on(const event::Decided<FactKind::covered_break>& fact) const {
    if (!contains(evidence().bit_flipped, fact.node))
      violate("{} reports a corrupted log, but no fault has changed it", fact.node);
  }

  void on(const event::Decided<FactKind::doubt_begun>& fact) const {
    if (static_cast<TailLoss>(fact.a) == TailLoss::certain &&
        !contains(evidence().bit_flipped, fact.node))
      violate("{} reports a lost tail, but its disk has lost nothing that was synced", fact.node);
  }

  void on(const event::Synced& sync) { has_unsynced_cut_ &= ~bit(sync.node); }
  void on(const event::WentDown& down) { has_unsynced_cut_ &= ~bit(down.node); }
  void on(const event::Truncates& cut) {
    has_unsynced_cut_ |= bit(cut.node);
    const DiskLog& own = log(cut.node);
    const SyncMark& mark = evidence().servers->folder(cut.node).mark();
    const ByteCount start = std::max(mark.start, own.dropped());
    // A break in the records that an intact snapshot covers does not end the log.
    const bool has_snapshot = own.has_intact_snapshot_at(mark.covered_below);
    const ByteCount intact_end = own.first_break(has_snapshot ? mark.covered_below : start);
    // Without its snapshot, nothing is left of a log whose head is gone.
    if (cut.size.is_none() && !start.is_none() && !has_snapshot &&
        !own.has_snapshot_within(start, intact_end))
      return;
    if (cut.size < intact_end)
      violate("{} truncated its file to {} bytes, but intact records reach to byte {}", cut.node,
              cut.size.value(), intact_end.value());
  }

  void on(const event::Answered& answered) const {
    if (evidence().is(kFixedLeader) && sends_without_records(kLeader) &&
        answered.outcome != Outcome::error)
      violate("the leader answered a request before it had recovered its damaged log");
  }

 private:
  NodeSet has_unsynced_cut_ = 0;
  NodeSet has_covered_break_ = 0;  // at their last start
};

}  // namespace quorate::sim
