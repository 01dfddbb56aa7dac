// Looks at what a cut or an installed snapshot takes out of a log, and at each new commit.
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysCommittedStays : Check {
  static constexpr About kAbout{"always_committed_stays", "S13", kElectedLeader,
                                "no committed record is cut, and no two are committed at one LSN"};

  void on(const event::Appended& appended) const {
    const auto& [node, added, writing] = appended;
    if (added.op != Op::cut && !(added.op == Op::snapshot && added.installs)) return;
    const Lsn first = added.record->lsn.next();
    if (first > added.cut_last || !ledger().is_committed(first, added.first_taken)) return;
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
};

}  // namespace quorate::sim
