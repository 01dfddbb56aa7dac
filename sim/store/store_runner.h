// A Runner of the store, for code that changes the rules from run to run or looks at the evidence.
#pragma once

#include <utility>

#include "sim/harness/run/runner.h"
#include "sim/store/store_cluster.h"
#include "sim/store/store_kind.h"

namespace quorate::sim {

// A base class, so that `kind` is constructed before the Runner that refers to it.
struct HeldStoreKind {
  StoreKind kind;
};

class StoreRunner : private HeldStoreKind, public Runner {
 public:
  StoreRunner() : Runner(kind) {}

  RunResult run(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                RunOptions options = {}) {
    kind = StoreKind(rules);
    return Runner::run(scenario, seed, std::move(options));
  }
  bool begin(const Scenario& scenario, std::uint64_t seed, const Rules& rules) {
    kind = StoreKind(rules);
    return Runner::begin(scenario, seed);
  }

  const StoreCluster& cluster() const {
    return static_cast<const StoreCluster&>(Runner::cluster());
  }
  const StoreEvidence& evidence() const { return cluster().checker().evidence(); }
  const Probes& probes() const { return cluster().checker().probes(); }
};

}  // namespace quorate::sim
