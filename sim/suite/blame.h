// Finds the test to which each failure of a run belongs.
#pragma once

#include "sim/harness/check/verdict.h"
#include "sim/suite/test_program.h"

namespace quorate::sim::program {

// Returns the `seen` failures with their tests, and adds the failed tests that printed no message.
// A failure gets the same name whether its test has run alone or with the others. Requires that
// `seen` is not empty, and returns at least one failure.
std::vector<FurtherFailure> blame(const Test& test, const TestResults& results,
                                  const std::vector<SeenFailure>& seen);

}  // namespace quorate::sim::program
