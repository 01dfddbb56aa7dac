// Reports the violations that the workload finds in the clients' history. Registers and users'
// models report them as always_linearizable. Other workloads use their own check names
// (sim/harness/workload/catalogue.h).
#pragma once

#include <utility>

#include "sim/harness/check/check.h"

namespace quorate::sim {

struct AlwaysLinearizable : Check {
  // A write whose outcome is unknown may have happened at any time after it began, or never.
  static constexpr About kAbout{
      "always_linearizable", "S15", kAnyLeader,
      "some order of all requests, in keeping with their times, explains every answer"};

  void on(const event::RunEnded& /*ended*/) const {
    workload::Finding finding = evidence().workload->finding(/*is_whole=*/true);
    if (finding.is_undecided) verdict().not_judged = evidence().workload->main_check();
    report(std::move(finding), verdict());
  }

  static void report(workload::Finding finding, Verdict& verdict) {
    if (!finding.is_violation()) return;
    const char* const clause = finding.check == kAbout.name ? kAbout.clause : "";
    verdict.violate({.check = std::move(finding.check),
                     .clause = clause,
                     .sentence = std::move(finding.sentence),
                     .at = finding.at,
                     .requests = std::move(finding.operations),
                     .cycle = std::move(finding.cycle),
                     .anomaly = std::move(finding.name),
                     .missed_value = std::move(finding.missed_value),
                     .is_loss = finding.is_loss,
                     .waited = finding.is_loss ? verdict.waited_for_writes : Duration(),
                     .may_be_gone = finding.may_be_gone});
  }
};

}  // namespace quorate::sim
