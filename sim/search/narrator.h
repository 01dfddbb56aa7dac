// Who tells the story of a run? It hears what went wrong and what each node decided, in order.
//
// Called in the middle of a run: it looks, and changes nothing. What it is told is good during the
// call only.
#pragma once

#include <quorate/units.h>

#include "core/base/ids.h"
#include "core/protocol/facts.h"
#include "sim/check/verdict.h"
#include "sim/fault/fault.h"

namespace quorate::sim {

class Narrator {
 public:
  virtual ~Narrator() = default;
  virtual void struck(Time at, const PlannedFault& fault) = 0;
  // A check was broken, and the run goes on all the same (Runner::play_on).
  virtual void broke(const Violated& /*what*/) {}
  // A turn of that node is over.
  virtual void decided(Time at, NodeId node, const Facts& facts) = 0;
};

}  // namespace quorate::sim
