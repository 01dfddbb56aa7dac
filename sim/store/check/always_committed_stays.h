// Checks the records that a truncation (a cut) or an installed snapshot removes from a log, and
// checks each new commit against the earlier ones.
#pragma once

#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysCommittedStays : public Guarantee {
 public:
  static constexpr About kAbout{"always_committed_stays", "S13", kElectedLeader,
                                "no committed record is cut, and no two are committed at one LSN"};

  void on(const event::Appended& appended) {
    const auto& [node, added, writing] = appended;
    if (added.op == Op::snapshot) must_advance(node, added);
    if (added.op != Op::cut && !(added.op == Op::snapshot && added.installs)) return;
    const Lsn first = added.record->lsn.next();
    if (first > added.cut_last || !ledger().is_committed(first, added.first_taken)) return;
    // The cut is allowed if the node follows a deposed leader, and a majority without it has
    // committed the record in a later generation.
    if (first > ledger().committed_before(log(node).generation().next())) return;
    if (added.op == Op::cut)
      violate("{} truncated its log and lost {}, which was committed", node, first);
    else
      violate("{} installed a snapshot up to {} and lost {}, which was in its log and committed",
              node, added.record->lsn, first);
  }

  void on(const event::BecameDurable& durable) const {
    if (durable.contradicts_commit)
      violate("with {} a majority has a log that contradicts an earlier commit", durable.node);
  }

  void on(const event::Started& started) { snapshot_[started.node] = Lsn(); }

 private:
  // A snapshot must not replace a log that already contains the snapshot's last record: the node
  // can't know whether the records that it gives up are committed.
  [[gnu::noinline]] void must_advance(NodeId node, const DiskLog::Added& note) {
    const Lsn before = std::exchange(snapshot_[node], note.snapshot.lsn);
    if (note.snapshot.lsn <= before || note.first_taken != 0)
      near_miss("{} replaced its log by a snapshot up to {}, although it had that record", node,
                note.snapshot.lsn);
  }

  PerPeer<Lsn> snapshot_{};  // the LSN of each node's newest snapshot since its start
};

}  // namespace quorate::sim
