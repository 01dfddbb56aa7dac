// What a system of programs costs in the simulator.
#pragma once

#include <cstdint>

#include "reports/model/result.h"
#include "sim/harness/run/node_kind.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

struct WriteCost {
  double us = 0;
  double calls = 0;     // system calls of all programs
  double floor_us = 0;  // the time for `calls` bare switches into a program and back
};

// Measures the cost per write, with one client and no faults. The fastest of several rounds counts.
// Throws CannotRun.
WriteCost cost_of_write(const System& system, std::int64_t writes);

// Runs the default swarms in turn: in whole rounds for five processor seconds, but for at most a
// minute. `tell` gets a line for each run of the first round. Requires a ProgramKind. Throws as
// NodeKind::prepare() does, and CannotRun if a run has no verdict.
reports::SystemBenchResult bench_system(const NodeKind& kind,
                                        const std::function<void(const std::string&)>& tell);

}  // namespace quorate::sim::program
