// Whether two runs fail in the same way, for the searches that start from one failure.
#pragma once

#include <algorithm>
#include <vector>

#include "reports/model/sweep_result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/saved/failure_signature.h"
#include "sim/support/endings/groups.h"

namespace quorate::sim {

// Returns the weakest Likeness at which a smaller run still counts as showing `failure`. For a
// check of the fault model, any violation of that check will do. Others need a closer match: one
// check covers all crashes, and another all expected answers, which a run with fewer requests
// easily misses for a different reason.
inline Likeness usual_likeness(const NodeKind& kind, const Violated& failure) {
  if (reports::is_expectation(failure.check)) return Likeness::identical;
  return !failure.clause.empty() || kind.is_trusted() ? Likeness::related : Likeness::reworded;
}

// Returns whether the first failures of both runs are at least as similar as `likeness`, and their
// further failures are in the same groups. Two bugs may share a group, so unless `likeness` is
// `related`, the source lines of `one` must also be a subset of those of `other`.
inline bool is_same_failure(const Violated& one, const Violated& other, const Scenario& scenario,
                            Likeness likeness) {
  const auto compared = [&scenario](const Violated& left, const Violated& right) {
    return compare(signature_of(left, scenario), signature_of(right, scenario));
  };
  if (compared(one, other) > likeness) return false;
  if (likeness != Likeness::related &&
      !std::ranges::includes(lines_of(other.finding), lines_of(one.finding)))
    return false;
  const std::vector<Violated> all = failures_in(one), others = failures_in(other);
  return std::is_permutation(all.begin() + 1, all.end(), others.begin() + 1, others.end(),
                             [&](const Violated& left, const Violated& right) {
                               return is_same_group(compared(left, right));
                             });
}

inline bool is_same_failure(const NodeKind& kind, const Scenario& scenario, const Violated& one,
                            const Violated& other) {
  return is_same_failure(one, other, scenario, usual_likeness(kind, one));
}

}  // namespace quorate::sim
