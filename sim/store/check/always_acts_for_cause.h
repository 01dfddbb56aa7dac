// Checks that each costly step has a cause. The cluster recovers from a needless stop, election or
// write, so no other check would notice.
//
// S22: A node stops only after an I/O error, or if it has no disk space for the records with which
// it must begin a generation at its start. It syncs only if something is not yet durable, and its
// start does not disrupt an elected leader unless its log was corrupted.
#pragma once

#include <utility>

#include "sim/store/check/store_check.h"

namespace quorate::sim {

class AlwaysActsForCause : public Diagnostic {
 public:
  static constexpr About kAbout{
      "always_acts_for_cause", "S22", kAnyLeader,
      "a node does not stop, sync, cut its log or upset its leader without a cause"};

  void on(const event::Started& started) { lives_[started.node] = {now()}; }

  void on(const event::WentDown& down) const {
    const Life& life = lives_[down.node];
    const SimDisk& disk = world().disk(down.node);
    if (!world().is_halted(down.node) || disk.failed_at >= life.began_at) return;
    if (evidence().servers->is_foreign(down.node)) return;  // It halts when foreign_folder ends.
    const bool needs_generation = evidence().is(kFixedLeader) && down.node == kLeader;
    // A fixed leader may need a further generation, to overtake one that damage left on a follower.
    // In doubt it may need a noop.
    const bool has_it = life.has_generation && evidence().bit_flipped == 0 && !life.is_in_doubt;
    if (!needs_generation || has_it || disk.full_until < life.began_at)
      near_miss("{} has stopped, although its disk has not failed", down.node);
  }

  void on(const event::Decided<FactKind::doubt_begun>& fact) {
    lives_[fact.node].is_in_doubt = true;
  }
  void on(const event::Decided<FactKind::doubt_ended>& fact) {
    lives_[fact.node].is_in_doubt = false;
    lives_[fact.node].has_new_mark = true;
  }
  void on(const event::Decided<FactKind::fell_behind>& fact) {
    lives_[fact.node].has_new_mark = true;
  }
  void on(const event::Synced& sync) {
    if (sync.up_to <= log(sync.node).durable_bytes() && !contains(evidence().starting, sync.node) &&
        !std::exchange(lives_[sync.node].has_new_mark, false))
      near_miss("{} has synced its log, although all of it was durable", sync.node);
  }

  void on(const event::Appended& appended) {
    const auto& [node, added, writing] = appended;
    if (added.op == Op::generation) lives_[node].has_generation = true;
    if (added.op == Op::cut && added.record->lsn == added.cut_last &&
        world().disk(node).full_until == Time())
      near_miss("{} has written a cut that removes nothing from its intact log", node);
  }

  void on(const event::Decided<FactKind::started>& fact) const {
    if (evidence().is(kFixedLeader) || world().node_count() == 1 || !world().is_up(fact.node))
      return;
    const auto also = [&](FactKind kind) { return has_decided(fact.node, kind); };
    if (also(FactKind::stood))
      near_miss("{} stands for election at its start, before it could hear a leader", fact.node);
    if (also(FactKind::generation_entered) && !also(FactKind::peer_connected))
      near_miss("{} enters a new generation at its start, although its log is intact", fact.node);
  }

 private:
  struct Life {
    Time began_at;
    bool has_generation = false;  // the node has written a generation record since `began_at`
    bool has_new_mark = false;    // a change of its doubt may need a sync of its own
    bool is_in_doubt = false;
  };

  PerPeer<Life> lives_{};
};

}  // namespace quorate::sim
