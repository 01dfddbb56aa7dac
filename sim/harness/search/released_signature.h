// Failures as earlier releases named them, so that their known files cover exactly what they did
// then. These rules are frozen.
#pragma once

#include "sim/harness/search/failure_signature.h"

namespace quorate::sim {

// Returns the failure with the stack and functions that it had up to release 0.9.0, where a panic
// of Go began with its handlers.
Violated with_handlers(Violated failure);

// Returns the failure with the sentence, anomaly, stack and waits that it had in release 0.7.0.
Violated as_released(Violated failure);

Signature released_signature_of(const Violated& failure, const Scenario& scenario);

}  // namespace quorate::sim
