// The trial that shows which nodes take writes: a run without faults that ends with a NodeSurvey.
// It is made for each size of the cluster and each combination of the settings.
//
// A run without faults makes that survey if it has `checks_each_node`, and no trial has given it
// the result. So a failure of the trial is repeated under any name, and no other run pays for it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/prepared.h"
#include "sim/program/system/system.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

inline constexpr const char* kServingTrial = "each_node";

struct ServingTrials {
  std::map<std::string, ServingNodes> by_cluster;  // as in Offers; only from runs that have passed
  std::optional<std::uint64_t> failing_seed;       // the first
  bool have_verdicts = true;
};

void members(auto& each, ServingTrials& of) {
  each.all_of(of, of.by_cluster, of.failing_seed, of.have_verdicts);
}

// Returns the scenario kServingTrial, unless quorate can't choose among several nodes.
std::optional<Swarm> serving_trial(const System& system, const Swarm& calm);

// `trial` is that scenario.
ServingTrials make_serving_trials(const NodeKind& kind, const System& system,
                                  const Scenario& trial);

}  // namespace quorate::sim::program
