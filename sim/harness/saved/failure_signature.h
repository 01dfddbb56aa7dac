// The signature of a violation: what tells two failures apart, whatever their seeds.
//
// If one of quorate's checks of the cluster names no anomaly, all its violations are one group,
// whatever their sentences.
#pragma once

#include <string>
#include <vector>

#include "sim/harness/check/verdict.h"
#include "sim/harness/spec/scenario.h"
#include "sim/support/endings/signature.h"

namespace quorate::sim {

using endings::Likeness;
using endings::Signature;

// Returns the signature of the first failure of `violated`. It is based on the first of:
// - For a missed expectation, the scenario's name.
// - An anomaly that a check has named, or the fields of a crash or of a failed test.
// - For any other violation of our own checks, the check alone. So their sentences may be reworded.
// - For a sentence that names a line of code, that line.
// - The sentence_pattern() of a sentence that may quote the user's code.
// The signature's file is relative to the repository root, and all of its strings are printable.
Signature signature_of(const Violated& violated, const Scenario& scenario);

// Returns the main clause of a sentence, with a * for nodes, numbers, commands and quoted text:
// "* wrote * to its log although it had arrived damaged".
std::string sentence_pattern(const std::string& sentence, const Scenario& scenario);

// Each failure of a run as a violation of its own: the first, and then those of Violated::also.
std::vector<Violated> failures_in(const Violated& violated);

}  // namespace quorate::sim
