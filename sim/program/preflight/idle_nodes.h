// Finds the nodes that take no part in runs without faults: the warning `idle_node`.
//
// A node takes part if it answers in a try of a write that is confirmed, as several do if the
// client itself replicates. It also does if it exchanges bytes with another node after the run's
// first confirmed write. Earlier bytes may be a request to join that was refused.
#pragma once

#include <map>
#include <optional>

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/prepared.h"
#include "sim/harness/run/run_event.h"
#include "sim/program/system/system.h"
#include "sim/swarms/swarms.h"

namespace quorate::sim::program {

// Returns a longer variant of the scenario without faults, unless the system has no nodes that
// could be idle.
std::optional<Swarm> long_calm(const System& system, const Swarm& calm);

class IdleNodes {
 public:
  // The system must outlive this object.
  explicit IdleNodes(const System& system);

  // Takes the events of the trial run.
  void see(const RunEvent& event);
  // If a node was idle in the trial run `calm`, makes runs of long_calm() to see whether it takes
  // part in those. Adds the warning, or a run that has failed, to `prepared`.
  void find(const NodeKind& kind, const Scenario& calm, Prepared& prepared);

 private:
  const System& system_;
  NodeSet idle_ = 0;
  NodeSet asked_ = 0;                   // the nodes at which a write was aimed
  std::map<Party, NodeSet> answerers_;  // the nodes that have answered each client's last try
  bool is_serving_ = false;             // the present run has a confirmed write
};

}  // namespace quorate::sim::program
