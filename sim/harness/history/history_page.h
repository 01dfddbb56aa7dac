// Builds the HTML page for a stored history, with one lane of operations per process.
#pragma once

#include "reports/model/check_result.h"
#include "reports/page/page.h"
#include "sim/harness/history/history_file.h"

namespace quorate::cli {

// The page opens at the first contradiction, and shows only the operations on that key. Tools count
// time in different units, so the axis shows the order of the events.
reports::Page page_of(const HistoryFile& file, const reports::CheckResult& result);

}  // namespace quorate::cli
