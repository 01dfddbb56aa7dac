// Looks for each OK'd write among the committed records, by its session and sequence.
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct AlwaysOkIsCommitted : Guarantee {
  static constexpr About kAbout{
      "always_ok_is_committed", "S1", kElectedLeader,
      "a write that is OK'd is committed, and is what its client asked for"};

  void on(const event::ExchangeEnded& ended) const {
    const Request& write = ended.request;
    if (ended.answer.outcome != Outcome::ok || !write.is_write()) return;
    if (ended.record == nullptr)
      violate("client {} got OK for its write {} of {}, but no majority has it on disk",
              write.client + 1, write.sequence, shown(write.key));
    else if (!is_record_of(ledger().content(*ended.record), write))
      violate("client {} got OK for its write {} of {}, but {} is not what it asked for",
              write.client + 1, write.sequence, shown(write.key), ended.record->lsn);
  }
};

}  // namespace quorate::sim
