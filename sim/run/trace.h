// The trace of a run: a line for each event that has a text, with its time and its node or client.
#pragma once

#include <string>

#include "sim/run/run_event.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

// "12.345 ms"
std::string ms_text(std::int64_t time_us);
// "client-1", "node-2", or the name that the scenario gives the node.
std::string name_of(Party party, const Scenario& scenario);
// Requires an event with a text.
std::string trace_line(const RunEvent& event, const Scenario& scenario);

}  // namespace quorate::sim
