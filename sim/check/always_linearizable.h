// Judges the clients' history when the run is over. A write whose outcome is unknown may have
// happened at any time after it began, or never.
#pragma once

#include "sim/check/check.h"

namespace quorate::sim {

struct AlwaysLinearizable : Check {
  static constexpr About kAbout{
      "always_linearizable", "S15", kAnyLeader,
      "some order of all requests, in keeping with their times, explains every answer"};

  void on(const event::RunEnded& ended) const {
    const ClientHistory::Finding finding = evidence().history.judge(ended.likely_order);
    if (finding.is_undecided) verdict().not_judged = kAbout.name;
    if (!finding.contradiction.empty())
      verdict().violate(
          {kAbout.name, kAbout.clause, finding.contradiction, finding.at, finding.operations});
  }
};

}  // namespace quorate::sim
