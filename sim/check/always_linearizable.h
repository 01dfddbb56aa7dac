// Judges the clients' history when the run is over. A write whose outcome is unknown may have
// happened at any time after it began, or never.
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysLinearizable : Check {
  static constexpr About kAbout{
      "always_linearizable", "S15", kElectedLeader | kGuests,
      "some order of all requests, in keeping with their times, explains every answer"};

  void on(const event::RunEnded&) const {
    const ClientHistory& history = evidence().history;
    const ClientHistory::Finding finding =
        history.has_updates() ? history.judge(ledger().effective_writes()) : history.judge();
    if (finding.is_undecided) verdict().not_judged = kAbout.name;
    // The report on a guest shows its trace up to the contradiction.
    const Time at = evidence().is(kGuests) ? finding.at : now();
    if (!finding.contradiction.empty())
      verdict().violate(kAbout.name, kAbout.clause, finding.contradiction, at);
  }
};

}  // namespace quorate::sim
