// A sweep as SARIF 2.1.0, from which a code host shows failures in the files that they belong to.
//
// A check is a rule and a failure is a result. It is located at the line of code that the violation
// names, or else at the scenario of its first broken run. Its fingerprint does not depend on seeds,
// so the host knows it again the next night. A sweep that did not finish is an invocation that was
// not successful.
#pragma once

#include <iosfwd>

#include "reports/sweep_result.h"

namespace quorate::reports {

void write_sarif(std::ostream& out, const SweepResult& sweep);

}  // namespace quorate::reports
