// Builds a run's HTML page: its events, verdict and story. The sequence diagram uses the same data.
#pragma once

#include "reports/model/result.h"
#include "reports/page/page.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/trace.h"

namespace quorate::sim {

// Repeats the run of `result`, and returns its page. If there are too many events, the page has
// those that lead up to the story's opening event, or else the first ones.
reports::Page page_of(const NodeKind& kind, const Scenario& scenario,
                      const reports::ReplayResult& result, bool goes_on = false,
                      TimeWindow window = {});

}  // namespace quorate::sim
