// Compares the log that a node recovers from its file with an independent reading of the file.
#pragma once

#include <algorithm>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysRecoveryIsHonest : Diagnostic {
  static constexpr About kAbout{
      "always_recovery_is_honest", "S7", kAnyLeader,
      "after a start a node's log is what its file holds, and nothing intact is cut"};

  void on(const event::Decided<FactKind::started>& fact) const {
    if (fact.lsn != log(fact.node).last())
      violate("{} started with a log up to {}, but its file has records up to {}", fact.node,
              fact.lsn, log(fact.node).last());
    // A real disk could bring the tail back, between the records that are written next.
    if (contains(has_unsynced_cut_, fact.node))
      near_miss("{} started before the cut of its torn tail was durable", fact.node);
  }

  void on(const event::DropsHead& drop) {
    if (!drop.before.is_none()) has_dropped_ |= bit(drop.node);
  }
  void on(const event::Damaged& damage) { ++damages_[damage.node]; }

  void on(const event::Decided<FactKind::damage_found>& fact) const {
    if (damages_[fact.node] == 0)
      violate("{} reports a damaged log, but its disk has lost nothing that was synced", fact.node);
    // If damage precedes a snapshot chunk, recovery must assume that it hides as many records as
    // fit into it. Elsewhere, recovery assumes one more LSN for each additional damaged record.
    const std::uint64_t assumed = contains(evidence().has_chunks, fact.node)
                                      ? fact.a / record_format::kFixed
                                      : damages_[fact.node] - 1;
    const Lsn most(ledger().highest().value() + assumed);
    // A compacted file may begin inside a value, whose bytes may look just like a record of the
    // log.
    if (Lsn(fact.b) > most && !contains(has_dropped_, fact.node) &&
        !log(fact.node).has_lost_framing())
      violate("{} believes that its damaged log reached to {}, which no node has written",
              fact.node, Lsn(fact.b));
  }

  void on(const event::Decided<FactKind::doubt_begun>& fact) const {
    if (static_cast<TailLoss>(fact.a) == TailLoss::certain && damages_[fact.node] == 0)
      violate("{} reports a lost tail, but its disk has lost nothing that was synced", fact.node);
  }

  void on(const event::Decided<FactKind::restored>& fact) const {
    if (!evidence().is(kFixedLeader) || fact.node != kLeader) return;
    const auto witnesses = std::ranges::count_if(evidence().nodes, [&](NodeId peer) {
      return health().knows_since(kLeader, peer) <= now();
    });
    if (std::ssize(evidence().nodes) - witnesses >= evidence().quorum)
      near_miss(
          "the leader took its log for restored, but a quorum may have done without the "
          "followers that it hears");
  }

  void on(const event::Synced& sync) { has_unsynced_cut_ &= ~bit(sync.node); }
  void on(const event::WentDown& down) { has_unsynced_cut_ &= ~bit(down.node); }
  void on(const event::Truncates& cut) {
    has_unsynced_cut_ |= bit(cut.node);
    // Beyond the last sync, or beyond an outdated SyncMark, a sector that has turned to zeros looks
    // as if it was never written.
    const bool may_be_torn =
        log(cut.node).is_damaged_at(cut.size) &&
        (cut.size >= log(cut.node).durable_bytes() || evidence().servers->hides_damage());
    if (cut.size < log(cut.node).intact_end() && !may_be_torn)
      violate("{} truncated its file to {} bytes, but intact records reach to byte {}", cut.node,
              cut.size.value(), log(cut.node).intact_end().value());
  }

  void on(const event::Answered& answered) const {
    if (evidence().is(kFixedLeader) && log(kLeader).is_broken() &&
        answered.outcome != Outcome::error)
      violate("the leader answered a request before it had recovered its damaged log");
  }

 private:
  PerPeer<std::uint64_t> damages_{};
  NodeSet has_unsynced_cut_ = 0;
  NodeSet has_dropped_ = 0;
};

}  // namespace quorate::sim
