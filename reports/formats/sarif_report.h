// A sweep as SARIF 2.1.0, from which a code host shows failures in the files that they belong to.
//
// Each check is a SARIF rule, and each failure a result. A result is located at the first of these
// that is a file of the repository: the line of code that the violation names, the frames of its
// stack, the source of the user's test program (unless an expectation was missed), the scenario of
// its first failed run. Its fingerprint does not depend on seeds, so the host recognises it in
// later sweeps. An unfinished sweep is an unsuccessful invocation. The output has all that GitHub's
// code scanning requires.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

// Returns a file's path relative to the root of the repository, or nullopt if it is not in there.
using FindInRepository = std::function<std::optional<std::string>(const std::string& file)>;

// Without `find`, paths are written unchanged.
void write_sarif(std::ostream& out, const SweepResult& sweep, const FindInRepository& find = {});

}  // namespace quorate::reports
