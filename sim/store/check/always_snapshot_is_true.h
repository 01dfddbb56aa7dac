// Compares each snapshot that reaches a disk with a replay of the committed records.
//
// S18: A snapshot on disk, whether taken or installed, is complete. It contains exactly the state
// that results from the committed records up to its LSN, including the sessions. The log before it
// is dropped only after the snapshot is durable.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysSnapshotIsTrue : Guarantee {
  static constexpr About kAbout{
      "always_snapshot_is_true", "S18", kElectedLeader,
      "a snapshot is whole, equals the committed log, and is durable before that log is dropped"};

  void on(const event::Appended& appended) const {
    const auto& [node, added, writing] = appended;
    if (added.op != Op::snapshot) return;
    const Lsn lsn = added.snapshot.lsn;
    const char* took = added.installs ? "installed" : "took";
    if (!added.is_whole)
      violate("{} {} a snapshot up to {} that is incomplete", node, took, lsn);
    else if (lsn.is_none() || lsn > ledger().committed())
      violate("{} {} a snapshot up to {}, which is not committed", node, took, lsn);
    else if (const SnapshotId right = ledger().snapshot_at(lsn, log(node)); added.snapshot != right)
      violate("{} {} a snapshot up to {} that differs from what the committed records yield: {}",
              node, took, lsn, difference(added.snapshot, right));
  }

  void on(const event::DropsHead& drop) const {
    const ByteCount needed = log(drop.node).expendable_below();
    if (drop.before > log(drop.node).dropped() && drop.before > needed)
      violate(
          "{} dropped the first {} bytes of its log, but everything from byte {} on is still "
          "needed",
          drop.node, drop.before.value(), needed.value());
  }

 private:
  [[gnu::cold]] std::string difference(const SnapshotId& found, const SnapshotId& right) const {
    if (found.generation != right.generation)
      return format("it ends in {}, not {}", found.generation, right.generation);
    if (found.size != right.size) return format("it has {} bytes, not {}", found.size, right.size);
    return format("its {} bytes have another checksum", found.size);
  }
};

}  // namespace quorate::sim
