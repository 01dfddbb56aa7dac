// Measures how long nodes take to replace their leader, so that scenarios can be fitted to them.
#pragma once

#include <quorate/units.h>

#include <cstdint>

#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

// The shortest time from the death of the first leader to the next election, in a few calm runs of
// three nodes. Zero: in one of them there was no second leader, or the nodes crashed.
Duration measure_failover(const NodeKind& kind);

// Estimates the nodes' election timeout from `failover`. Returns `usual_ms` if that is near enough,
// and otherwise rounds to one significant digit: a small change of the nodes should not change
// every run.
std::int64_t election_timeout_ms(Duration failover, std::int64_t usual_ms);

}  // namespace quorate::sim
