// Lets a user look into the machines of a cluster between two steps of a run.
#pragma once

#include <quorate/units.h>

#include <string>
#include <vector>

#include "sim/harness/spec/node_set.h"

namespace quorate::sim {

// What has become of a user's command on one node.
struct CommandOutcome {
  NodeId node = {};
  std::string output = {};   // its standard output and error, in the order of their writes
  std::string problem = {};  // a sentence; empty if the command has exited with 0
};

class MachineAccess {
 public:
  virtual ~MachineAccess() = default;

  // Throws ScenarioError unless `line` is a valid command for each of the nodes.
  virtual void check_command(const std::string& line, NodeSet nodes) const = 0;
  // Starts the command on all these nodes at the time `at`, and waits for it. The run can't
  // continue afterwards. Requires that the run has no step left before `at`.
  virtual std::vector<CommandOutcome> run_command(const std::string& line, NodeSet nodes,
                                                  Time at) const = 0;
  // Copies each node's files into a folder with its name below `folder`. Throws CannotRun.
  virtual void copy_files(const std::string& folder) const = 0;
};

}  // namespace quorate::sim
