// The page of a failure of `quorate test`. Such a run has no nodes and no messages, so the lanes
// are the threads that must be held for it to fail, the other threads, and the test's output.
#pragma once

#include "reports/model/result.h"
#include "reports/page/page.h"

namespace quorate::reports {

bool is_failed_test(const ReplayResult& run);

// Requires is_failed_test(run).
Page page_of_failed_test(const ReplayResult& run);

}  // namespace quorate::reports
