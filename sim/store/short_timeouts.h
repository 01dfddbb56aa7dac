// Finds the timeouts of the store that are too short for the delays of a scenario.
#pragma once

#include <cstdint>
#include <string>

#include "sim/harness/check/evidence.h"
#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

enum class Delays : std::uint8_t {
  permanent,    // the delays of the keys `network` and `disk`
  with_faults,  // plus the delays of listed faults; these can't explain a failure after they end
};

// Returns whether a request may have failed for lack of time.
bool has_overdue_request(const Scenario& scenario, const AnswerCounts& answers);

// Returns a phrase that names each key to raise, with a value that is enough. Returns an empty
// string if the timeouts allow for the delays. Requires that the scenario's variations have been
// applied.
std::string advice_on_timeouts(const Scenario& scenario, Delays counted);

}  // namespace quorate::sim
