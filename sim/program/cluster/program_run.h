// What the parts of a cluster work on during one run. All of it outlives them.
#pragma once

#include "sim/program/cluster/node_status.h"
#include "sim/program/output/observed_output.h"
#include "sim/run/cluster.h"

namespace quorate::sim::program {

struct ProgramRun {
  const System& system;
  const Scenario& scenario;
  const Plan& plan;
  World& world;
  Checker& checker;
  Machines& machines;
  NodeStatus& status;
  ObservedOutput& output;
};

}  // namespace quorate::sim::program
