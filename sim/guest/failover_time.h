// Measures how long nodes take to replace their leader, so that scenarios can be fitted to them.
#pragma once

#include <quorate/units.h>

#include <cstdint>

#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

// Kills the first leader in a few runs of three nodes, and returns the shortest time until another
// node leads. Returns zero if any run has no second leader, or the nodes' code crashes.
Duration measure_failover(const NodeKind& kind);

// Estimates the nodes' election timeout from `failover`. Returns `usual_ms` if that is near enough,
// and otherwise rounds to one significant digit: a small change of the nodes should not change
// every run.
std::int64_t election_timeout_ms(Duration failover, std::int64_t usual_ms);

}  // namespace quorate::sim
