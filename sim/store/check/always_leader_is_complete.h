// Checks that a leader has all committed records when it writes the first entry of its generation.
#pragma once

#include "core/protocol/founding.h"
#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysLeaderIsComplete : Guarantee {
  static constexpr About kAbout{"always_leader_is_complete", "S13", kElectedLeader,
                                "a leader's log has all that was committed in earlier generations"};

  void on(const event::Appended& appended) const {
    const auto& [node, added, writing] = appended;
    const bool is_first = added.op == Op::noop || added.key() == kIdentityKey;
    if (!is_first || added.record->generation != log(node).generation()) return;
    const Lsn owed = ledger().committed_before(added.record->generation);
    if (!ledger().all_in(log(node), owed))
      violate("{} leads {}, but its log lacks records that were committed up to {}", node,
              added.record->generation, owed);
  }
};

}  // namespace quorate::sim
