// The sequence diagram of a run or a history, for its page and for its picture.
//
// On each lane, the items are in the order in which that node or client saw them. Clients that take
// no part in the drawn steps have no lane.
#pragma once

#include "reports/page/diagram.h"
#include "reports/page/page.h"

namespace quorate::reports {

// Returns about one slide: the steps that explain the failure if `page.tells_story`, or else an
// outline if `page.is_outlined` and the run is short. Otherwise returns detailed_diagram_of().
Diagram diagram_of(const Page& page);

// Returns up to about ten screens of steps.
Diagram detailed_diagram_of(const Page& page);

}  // namespace quorate::reports
