// One run of one test, as a cluster of a single machine without clients.
#pragma once

#include "sim/harness/run/cluster.h"
#include "sim/suite/test_kind.h"

namespace quorate::sim::program {

// `kind` and `weights` must outlive the cluster.
std::unique_ptr<Cluster> make_test_cluster(const TestKind& kind, RunTiming::WeightsByTest& weights);

}  // namespace quorate::sim::program
