// Makes a run up to a moment, and then looks into its machines: `replay --exec` and `--files`.
//
// Each function makes its own run, in a new worker process. Both throw BadInput and CannotRun.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/harness/run/machine_access.h"
#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

struct InspectedRun {
  const NodeKind& kind;
  const Scenario& scenario;
  std::uint64_t seed = 0;
  bool goes_on = false;  // as in RunOptions
};

struct Inspection {
  Time at;
  bool is_at_violation = false;
  std::vector<CommandOutcome> outcomes = {};  // with the secrets hidden
};

// Runs a command on these nodes. Without `at`, it starts at the violation, or else at the end of
// the run. It is bad input if the run ends before `at`.
Inspection run_command_in(const InspectedRun& run, const std::string& command, NodeSet nodes,
                          std::optional<Time> at);

// Copies the nodes' files as they are at the time `at`, or at the end of a run that ends earlier.
// Does nothing for nodes without machines.
void copy_files_of(const InspectedRun& run, const std::string& folder, Time at);

}  // namespace quorate::sim
