// Makes a run in a process that differs from a worker in all that a run must not depend on.
//
// That process has a different id, different heap and stack addresses, and different bytes in
// uninitialised memory. If the program is executed again, the addresses of code and statics differ
// too, and whatever the program draws before its first run is drawn again.
//
// Nodes that are separate programs use a warm worker (warm_workers.h) instead, so their set-up is
// repeated only if a different worker makes the second run.
#pragma once

#include <cstdint>

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"

namespace quorate::sim {

struct SecondRun {
  std::uint64_t seed = 0;
  int layout = 1;                   // selects the memory layout: 1 to 9
  bool starts_program = false;      // execute the program again if possible; otherwise only fork
  bool goes_on = false;             // as in RunOptions
  bool records_bytes = false;       // return the events that carry bytes
  std::uint32_t avoids_worker = 0;  // as in RunOptions
};

// A run that reaches a limit of time has no verdict.
RunResult make_second_run(const NodeKind& kind, const Scenario& scenario, const SecondRun& run);

// Call it from the main() of a test program, with main's arguments. It allows the program to be
// executed again for second runs of `kind`. In such a process it makes the run, and never returns.
void serve_second_runs(const NodeKind& kind, int argc, char** argv);

}  // namespace quorate::sim
