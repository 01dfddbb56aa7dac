// Whether two runs fail in the same way, for the searches that start from one failure.
#pragma once

#include <algorithm>

#include "reports/model/sweep_result.h"
#include "sim/harness/run/broken_checks.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/search/failure_place.h"

namespace quorate::sim {

// Usually it is enough that the checks are equal. But one check covers all of a scenario's expected
// answers, and a run with fewer requests soon fails it differently, so there the sentences must be
// equal too. For a crash or a failed assertion they must be equal apart from their data. Further
// failures and the cause of a lost value must also match.
inline bool is_same_failure(const NodeKind& kind, const Scenario& scenario, const Violated& one,
                            const Violated& other) {
  if (one.check != other.check || one.cause_of_loss != other.cause_of_loss) return false;
  if (!std::ranges::is_permutation(one.also, other.also, {}, &FurtherFailure::anomaly,
                                   &FurtherFailure::anomaly))
    return false;
  if (is_expectation(one.check)) return one.sentence == other.sentence;
  if (!one.clause.empty() || kind.is_trusted()) return true;
  if (!one.anomaly.empty() || !other.anomaly.empty()) return one.anomaly == other.anomaly;
  return without_digits(one.sentence) == without_digits(other.sentence) ||
         failure_place(one, scenario) == failure_place(other, scenario);
}

}  // namespace quorate::sim
