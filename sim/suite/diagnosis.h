// Finds out what the failure of a test needs: a certain machine speed, some short thread holds
// (pauses of one thread), or a long one.
#pragma once

#include "sim/harness/run/node_kind.h"
#include "sim/suite/test_timing.h"

namespace quorate::sim::program {

// Implements NodeKind::diagnose() for a kind whose scenarios have TestKeys. A failure that needs
// more extreme timing than `demands` covers is marked as tolerated. Diagnosing a long hold takes
// about a dozen runs.
void diagnose_test(const NodeKind& kind, const Demands& demands, const Scenario& scenario,
                   const Violated& seen, reports::ReplayResult& story);

// Returns whether the test fails with each of its first few seeds.
bool always_fails(const NodeKind& kind, const Scenario& scenario);

}  // namespace quorate::sim::program
