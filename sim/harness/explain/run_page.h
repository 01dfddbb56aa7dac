// The page of a run: a view of its events, with its verdict and story. Its picture is a view of
// this.
#pragma once

#include "reports/model/result.h"
#include "reports/page/page.h"
#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/trace.h"

namespace quorate::sim {

// Makes the run of `result` again. Of more events than a page takes it has those that lead up to
// the one at which the story opens, or else the first ones.
reports::Page page_of(const NodeKind& kind, const Scenario& scenario,
                      const reports::ReplayResult& result, bool goes_on = false,
                      TimeWindow window = {});

}  // namespace quorate::sim
