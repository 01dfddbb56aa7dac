// Reads the events of a history in JSON: one on each line, or in one list, or spread over lines.
#pragma once

#include "sim/harness/history/input.h"

namespace quorate::cli {

// Passes each event to `sink`, keeping only one in memory. Throws ScenarioError with line, column
// and cause.
void read_json_events(Input& input, const EventSink& sink);

}  // namespace quorate::cli
