// The differences from the user's machine, in JSON.
#pragma once

#include "reports/model/difference.h"
#include "sim/support/json/json_mapping.h"

namespace quorate::reports {

// Maps them under the key "differences", which is omitted if there are none.
void map_differences(const sim::JsonMapping& parent, Differences& all);

}  // namespace quorate::reports
