// The plan of a real run: the faults of a simulated run, each anchored in the order of its events.
#pragma once

#include "sim/harness/run/run_event.h"
#include "sim/program/recorded/anchor.h"

namespace quorate::sim::program {

// How a try aims its faults. Real programs batch their work differently, so no one way fits all.
enum class Aiming : std::uint8_t {
  since_try,    // calls are counted from the last request before the fault
  since_start,  // or from the node's start
  // After that request a node makes only the calls that answers need. A hold strikes every call of
  // its class. If no fault does lasting harm, the run gets more requests and longer faults.
  loose,
};

struct RealPlan {
  const RecordedRun* recorded = nullptr;
  Aiming aiming = Aiming::since_try;
  // Before a power loss, the journal and the files that the simulated one spared are written back.
  bool writes_back = false;
  bool paces_clients = true;
  Scenario scenario = {};  // each of its faults has a time
  std::vector<Anchor> anchors = {};
  std::vector<RecordedRun::HeldCall> holds = {};
  std::map<std::size_t, RecordedRun::FailedCall> failed_calls = {};  // by their fault in `scenario`
  std::vector<std::string> left_out = {};  // the faults that have no real form, in words
  std::int64_t rounds = 0;  // in which the faults are repeated; 0: they are as simulated
  NodeId favourite = {};    // in the warm-up it has a head start, so that it wins the election

  bool has_power_loss() const;
  // While a disk is full, it refuses the calls that a simulated one has refused.
  // Returns the first of those, or null.
  const RecordedRun::Call* refusal_of(const CallClass& call) const;
  // For the power loss at that time: the files that are not written back. Null: all of them.
  const HarmedFiles* unwritten_files(NodeId node, Time at) const;
};

// With as many nodes as that pinned scenario has.
System system_of(const System& system, const Scenario& scenario);

// `scenario` is pinned, and `system`, `recorded` and `events` are of its run. `recorded` must
// outlive the plan. `nth`: the number of the try, from 0.
RealPlan plan_real_run(const System& system, const Scenario& scenario, const RecordedRun& recorded,
                       const std::vector<RunEvent>& events, unsigned nth);

}  // namespace quorate::sim::program
