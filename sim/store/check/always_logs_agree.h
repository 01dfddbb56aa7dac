// Log matching: compares each record that reaches a disk with those written before, anywhere.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysLogsAgree : Guarantee {
  static constexpr About kAbout{
      "always_logs_agree", "S3", kAnyLeader,
      "two logs that share a record's LSN and generation agree in it and in all before it"};

  void on(const event::Appended& appended) const {
    const auto& [node, added, writing] = appended;
    const DiskRecord& record = *added.record;
    if (is_data(added.op) && !added.sound)
      violate("{} wrote {} to its log although it had arrived damaged", node, record.lsn);
    const bool is_fixed = evidence().is(kFixedLeader);
    if (writing == Ledger::Writing::again || (is_fixed && node == kLeader)) return;
    if (writing == Ledger::Writing::contradicts)
      violate("{} wrote {} of {}, but the leader of that generation wrote another record there",
              node, record.lsn, record.generation);
    else if (is_fixed)
      violate("{} wrote {} of {}, which no leader of that generation has written", node, record.lsn,
              record.generation);
  }

  void on(const event::Malformed& file) const {
    violate("{} wrote a record that does not follow the one before", file.node);
  }
};

}  // namespace quorate::sim
