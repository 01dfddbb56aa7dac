// Warns if leaders keep being elected long after the faults. Such a cluster may still answer enough
// requests to pass every check.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/program/cluster/program_run.h"

namespace quorate::sim::program {

class LateElections {
 public:
  explicit LateElections(const ProgramRun& run) : run_(run) {}

  // The node has printed that it has become leader. Each `log` has its own count.
  void elected(NodeId node, const std::string& log);
  // Call it after each step once the checks are done. Returns whether the run must continue, to
  // show whether a recent election was the last one.
  bool must_continue(Time faults_over_at);

 private:
  const ProgramRun run_;
  std::map<std::string, std::vector<Time>> times_;  // by log, ascending
  Time watches_until_;
};

}  // namespace quorate::sim::program
