// Checks the requests that are sent after the cluster must have recovered. Their success is
// guaranteed only within the fault budget (B1 to B3 in sim/docs/store/guarantees.md).
#pragma once

#include "sim/store/check/store_check.h"

namespace quorate::sim {

struct EventuallyWritesSucceed : Guarantee {
  static constexpr About kAbout{"eventually_writes_succeed", "L2", kAnyLeader,
                                "a request that is sent after the cluster has recovered succeeds"};

  void on(const event::ExchangeEnded& ended) const {
    const Request& request = ended.request;
    if (ended.answer.outcome == Outcome::ok || request.began_at < evidence().must_succeed_from)
      return;
    if (request.is_excused || evidence().may_refuse_for_ever(evidence().down_for_good)) return;
    if (request.pinned.is_none() || world().is_up(request.pinned))
      violate("a request of client {} failed that was sent after the cluster had recovered",
              request.client + 1);
  }

  // An elected leader has committed an entry of its own by now; a fixed one needs a final write.
  void on(const event::Settling& settling) const {
    using Next = event::Settling::Next;
    if (settling.next == Next::end && evidence().is(kFixedLeader) && settling.had_faults &&
        settling.may_write && evidence().written_at < settling.faults_over_at && verdict().sound())
      settling.next = Next::write;
  }
};

}  // namespace quorate::sim
