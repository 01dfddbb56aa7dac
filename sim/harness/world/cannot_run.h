// Exceptions that end a run without a verdict, as when the nodes need something that the simulator
// or this machine lacks.
//
// If a cluster throws CannotRun during a run, only that run is aborted (RunResult::Aborted). If
// Cluster::begin() throws it, no run can work, so runs.h passes it on to the command, which ends
// with exit code 4.
#pragma once

#include <stdexcept>
#include <string>

#include "reports/model/run_together.h"
#include "sim/harness/world/seen_threads.h"

namespace quorate::sim {

struct CannotRun : std::runtime_error {
  using runtime_error::runtime_error;

  std::vector<ThreadWait> waits;            // for a run that does not end: where its threads wait
  std::vector<reports::RunTogether> tests;  // for a suite that is out of time; see Coverage::tests
};

// A problem that would spoil every further run. It ends the command, wherever it is thrown.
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
