// One run of one test, as a cluster of a single machine without clients.
#pragma once

#include "sim/program/suite/test_kind.h"
#include "sim/run/cluster.h"

namespace quorate::sim::program {

// Both must outlive it.
std::unique_ptr<Cluster> make_test_cluster(const TestKind& kind, RunTiming::WeightsByTest& weights);

}  // namespace quorate::sim::program
