// Compares a node's mark with its log, its votes and the head that it drops. A mark that says too
// little does harm only if the disk is corrupted before the next sync, so each sync is checked.
//
// S34: When a node learns of a sync, its mark covers all that was synced, and has the generation
// and the offset of the newest snapshot. The mark has each vote before that is sent, and each new
// start of the log before the bytes below it are dropped.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysSyncIsRecorded : Guarantee {
  static constexpr About kAbout{"always_sync_is_recorded", "S34", kAnyLeader,
                                "all that a node has synced or promised is in its file `durable`"};

  void on(const event::Synced& sync) const {
    if (world().disk(sync.node).lost) return;  // The sync is no proof of anything.
    const SyncMark& mark = mark_of(sync.node);
    const DiskLog& own = log(sync.node);
    if (mark.offset != sync.up_to)
      near_miss("{} has synced {} bytes of its log, but its mark says {}", sync.node,
                sync.up_to.value(), mark.offset.value());
    if (own.generation_end() <= sync.up_to && mark.generation < own.generation())
      near_miss("{} has synced {}, but its mark has {}", sync.node, own.generation(),
                mark.generation);
    if (const ByteCount covered = own.covered_below(sync.up_to); mark.covered_below != covered)
      near_miss("{} has synced a snapshot that covers {} bytes of its log, but its mark says {}",
                sync.node, covered.value(), mark.covered_below.value());
  }

  void on(const event::Said& said) const {
    if (!said.stands() && !said.votes()) return;
    const SyncMark& mark = mark_of(said.node);
    const NodeId candidate = said.stands() ? said.node : said.peer;
    if (mark.generation < said.frame.proposed ||
        (mark.generation == said.frame.proposed && mark.vote != candidate))
      near_miss("{} sent its vote for {} in {}, but its mark does not have that vote", said.node,
                candidate, said.frame.proposed);
  }

  void on(const event::DropsHead& drop) const {
    if (drop.before > log(drop.node).dropped() && drop.before > mark_of(drop.node).start)
      near_miss("{} dropped the first {} bytes of its log, but its mark starts at byte {}",
                drop.node, drop.before.value(), mark_of(drop.node).start.value());
  }

 private:
  const SyncMark& mark_of(NodeId node) const { return evidence().servers->folder(node).mark(); }
};

}  // namespace quorate::sim
