// Finds the nodes that take no part in runs without faults: the warning `idle_node`.
//
// A node takes part if it confirms a write, or if it exchanges bytes with another node after the
// run's first confirmed write. Earlier bytes may be a request to join that was refused.
#pragma once

#include <map>

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_event.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

class IdleNodes {
 public:
  // The system must outlive this object.
  explicit IdleNodes(const System& system);

  // Takes the events of the trial run.
  void see(const RunEvent& event);
  // Returns the warning, if any. If a node was idle in the trial run, first makes further runs of
  // `calm` to see whether it takes part in those.
  reports::Observations find(const NodeKind& kind, const Scenario& calm);

 private:
  const System& system_;
  NodeSet idle_ = 0;
  NodeSet asked_ = 0;                   // the nodes at which a write was aimed
  std::map<Party, NodeSet> answerers_;  // the last node to send something to each client
  bool is_serving_ = false;             // the present run has a confirmed write
};

}  // namespace quorate::sim::program
