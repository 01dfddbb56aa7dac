// The table of search strategies against mistakes, in processor seconds.
//
// A cell is the median over the starting seeds. Where that search gave up, the cell has the time it
// spent after a ">", and so has the sum of its column.
#pragma once

#include <string>

#include "reports/result.h"

namespace quorate::reports {

std::string strategies_text(const StrategiesResult& result, bool colour);
std::string strategies_markdown(const StrategiesResult& result);

}  // namespace quorate::reports
