// The causes that lead from a request to its node and back, where the run has recorded none.
//
// A run records a cause only within one turn. But a client may send its request when a connection
// is made, and a node may reply when a timer expires.
#pragma once

#include "reports/page/page.h"

namespace quorate::reports {

// Adds those causes for each client that has a single open request. If a reply comes in pieces, the
// first one becomes the cause of the answer, since it has the status, and the others are routine.
void link_requests(Page& page);

}  // namespace quorate::reports
