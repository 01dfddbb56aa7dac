// The end of a run that has no verdict: the nodes need what the simulator, or this machine, lacks.
//
// Thrown by a cluster in a run, it costs that run (RunResult::Aborted). From Cluster::begin() it
// would cost every run, so runs.h passes it on to the command, which ends with exit code 4.
#pragma once

#include <stdexcept>
#include <string>

#include "sim/harness/world/seen_threads.h"

namespace quorate::sim {

struct CannotRun : std::runtime_error {
  using runtime_error::runtime_error;

  std::vector<ThreadWait> waits;  // of the threads of a run that does not end
};

// Its cause spoils every further run, so it ends the command from anywhere in a run.
struct CannotRunAny : CannotRun {
  using CannotRun::CannotRun;
};

// The user's system does not work as it is described. That ends the command, with exit code 2.
struct FaultySystem : CannotRun {
  using CannotRun::CannotRun;
};

// The user's client does not keep to its protocol.
struct FaultyClient : FaultySystem {
  explicit FaultyClient(const std::string& how) : FaultySystem("the client is faulty: " + how) {}
};

}  // namespace quorate::sim
