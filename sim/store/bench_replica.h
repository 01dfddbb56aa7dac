// A minimal Replica for benchmarks: node 1 confirms a write once a majority holds it.
//
// It does as little as it can, so the benchmark measures the harness. This is the harness that runs
// users' replicas, but without the replacements for C library functions, which `quorate` itself
// must not link.
#pragma once

#include <memory>

#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

std::unique_ptr<NodeKind> bench_replica_kind();

}  // namespace quorate::sim
