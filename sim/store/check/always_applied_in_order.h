// Follows the records that each node reports as applied. With elections, always_mark_is_backed
// checks that none is applied too early.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysAppliedInOrder : public Diagnostic {
 public:
  static constexpr About kAbout{"always_applied_in_order", "S3", kAnyLeader,
                                "records are applied once, in LSN order, and not too early"};

  void on(const event::Started& started) { applied_[started.node] = Lsn(); }
  void on(const event::Decided<FactKind::started>& fact) {
    applied_[fact.node] = log(fact.node).snapshot();
  }
  void on(const event::Decided<FactKind::state_rebuilt>& fact) { applied_[fact.node] = fact.lsn; }
  void on(const event::Decided<FactKind::snapshot_installed>& fact) {
    applied_[fact.node] = fact.lsn;
  }
  // A node that never rebuilds its state after this is caught by eventually_converges.
  void on(const event::Decided<FactKind::log_cut>& fact) {
    applied_[fact.node] = std::min(applied_[fact.node], fact.lsn);
  }

  // A node reports its decisions at the end of a turn. By then it may have truncated records that
  // it applied in that turn.
  void on(const event::LogShrank& shrank) { shrank_at_[shrank.node] = now(); }

  void on(const event::Decided<FactKind::applied>& fact) {
    const Lsn before = std::exchange(applied_[fact.node], fact.lsn);
    if (fact.lsn != before.next()) violate("{} applied {} after {}", fact.node, fact.lsn, before);
    if (!evidence().is(kFixedLeader)) return;
    if (fact.node == kLeader && !evidence().is_on_quorum(fact.lsn))
      violate("{} applied {} before it was on a quorum", fact.node, fact.lsn);
    if (fact.node != kLeader && fact.lsn > log(fact.node).durable_lsn() &&
        shrank_at_[fact.node] != now())
      violate("{} applied {} before it was durable", fact.node, fact.lsn);
  }

  // Looks for writes that took effect twice or out of order. Comparing states would miss them,
  // because the Ledger replays the log with the core's own session code.
  void on(const event::RunEnded& /*end*/) const {
    if (!evidence().is(kElectedLeader) || !evidence().registers.history.has_updates()) return;
    std::map<ClientId, std::uint64_t> last;
    for (const Once& write : ledger().effective_writes())
      if (std::exchange(last[write.client], write.sequence) >= write.sequence)
        near_miss("write {} of session {} was carried out twice, or after a later one",
                  write.sequence, write.client.value());
  }

 private:
  PerPeer<Lsn> applied_{};
  PerPeer<std::optional<Time>> shrank_at_{};
};

}  // namespace quorate::sim
