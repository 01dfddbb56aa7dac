// The plan for repeating a simulated run with real processes. Each fault is tied to a point in the
// order of events, its Anchor.
//
// Times do not carry over to real processes, but the order of events does. So the clock of a real
// run waits for what is slower in reality: for anchors, for programs that are starting, and for the
// clients' messages. A node's calls beyond its anchor are delayed until the fault has been
// injected, unless an earlier answer needs them. See call_pacer.h and client_pacer.h in
// sim/program/real.
//
// The first try follows the simulated run most strictly. Later tries depart from it in these ways:
// - They count a node's calls from its previous fault, instead of from the last request.
// - They ignore the number of calls, and count only the answers that clients have got.
// - They let the clients send at their own pace.
// - They hold a thread at every call of some class, instead of at one particular call.
// - If the failure is a race, they send more requests, since each is another chance.
// - Otherwise, if the faults only delay, cut off or pause, they repeat the faults in up to eight
//   rounds under a steady load: for up to twice as long, and at each node in turn.
#pragma once

#include "sim/harness/run/run_event.h"
#include "sim/program/recorded/anchor.h"

namespace quorate::sim::program {

// How a try aims its faults. Real programs batch their work differently, so no one way fits all.
enum class Aiming : std::uint8_t {
  since_try,    // calls are counted from the last request before the fault
  since_start,  // calls are counted from the node's previous fault, or from time 0
  // After the last request before the fault, a node makes only the calls that answers need. A hold
  // applies to every call of its class. If no fault does lasting harm, the run gets more requests
  // and longer faults.
  loose,
};

struct RealPlan {
  const RecordedRun* recorded = nullptr;
  Aiming aiming = Aiming::since_try;
  // Before a power loss, write back the journal and the files that the simulated loss has spared.
  bool writes_back = false;
  bool paces_clients = true;
  Scenario scenario = {};  // each of its faults has a time
  std::vector<Anchor> anchors = {};
  std::vector<RecordedRun::HeldCall> holds = {};
  std::map<std::size_t, RecordedRun::FailedCall> failed_calls = {};  // by their fault in `scenario`
  std::vector<std::string> left_out = {};  // describes the faults that a real run can't inject
  std::int64_t rounds = 0;  // how often the faults are repeated; 0: they are as simulated
  NodeId favourite = {};    // the node that gets a head start in the warm-up, to win the election
  bool has_links = true;    // see Router

  bool has_power_loss() const;
  // Returns the first call of this class that a full simulated disk has refused, or null. A full
  // real disk refuses only these classes.
  const RecordedRun::Call* refusal_of(const CallClass& call) const;
  // Returns the files that are not written back before the power loss at `at`. Null means that no
  // file is written back.
  const HarmedFiles* unwritten_files(NodeId node, Time at) const;
};

// Returns `system` with the node count and the settings of `scenario`, a result of pinned(), and
// with the data of its run.
System system_of(const System& system, const Scenario& scenario, const RecordedRun& recorded);

// `scenario` must be a result of pinned(), and `system`, `recorded` and `events` must come from its
// run. `recorded` must outlive the plan. `nth` is the number of the try, from 0.
RealPlan plan_real_run(const System& system, const Scenario& scenario, const RecordedRun& recorded,
                       const std::vector<RunEvent>& events, unsigned nth);

}  // namespace quorate::sim::program
