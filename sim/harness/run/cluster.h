// The interface through which the Runner drives the nodes of one kind.
//
// A runner keeps its cluster from run to run. It calls prepare() and begin(), starts the nodes,
// calls equip(), and starts the clients.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/harness/check/checker.h"
#include "sim/harness/check/coverage.h"
#include "sim/harness/client/script.h"
#include "sim/harness/fault/plan.h"
#include "sim/harness/run/failure_details.h"
#include "sim/harness/run/run_event.h"
#include "sim/harness/run/value_fate.h"

namespace quorate::sim {

class MachineAccess;  // machine_access.h
class Recorder;       // recorder.h

// Everything that a RunContext points to outlives the run.
struct RunContext {
  const Scenario* scenario = nullptr;  // with its variations applied
  const Plan* plan = nullptr;
  World* world = nullptr;
  Recorder* recorder = nullptr;     // null: nobody wants the run's events
  std::uint32_t attempt = 0;        // how often this run has been ended by RunAgain (run_again.h)
  std::string followed_value = {};  // this and `lists_build_ids` are as in RunOptions
  bool lists_build_ids = false;
  std::span<const std::string> known_assertions = {};  // as in NodeKind
  bool lists_sites = false;                            // as in RunOptions
  std::int64_t suite_ends_at_us = INT64_MAX;           // as in RunOptions
};

// The state after the last fault. It changes if a fault that waits for an event fires later.
struct Aftermath {
  Time faults_over_at;
  bool can_recover = true;  // enough nodes are left for the cluster to serve
};

// Requests that a cluster needs after those of its scenario, and before the last checks.
struct ExtraLoad {
  enum class Next : std::uint8_t { none, wait, write, read };

  Next next = Next::none;                       // `wait`: no request yet; a timer is set
  NodeId node = {};                             // the node to ask; none: any
  workload::Wish wish = workload::Wish::write;  // the kind of write
};

class Cluster {
 public:
  virtual ~Cluster() = default;

  // ---- the run

  // Called before the world is reset with `settings`, which the cluster may change.
  virtual Servers& prepare(const Scenario& scenario, WorldSettings& settings) = 0;
  // Called after the world is reset, and before any node starts. Returns the checker, ready for the
  // run.
  virtual Checker& begin(const RunContext& run) = 0;
  // Sets the clients' Manners, and which requests the nodes support.
  virtual void equip(ClientsSettings& clients) = 0;
  virtual FormatFaults* format_faults() { return nullptr; }
  // Called when World::choice() has been replaced, so that the nodes' random numbers change too.
  virtual void reseeded() {}
  // Handles an event of a network endpoint that the cluster created: see World::is_of_stranger().
  virtual void happened(const Happening& /*happening*/) {}
  // For `explore`: if the last step took simulated time, returns the times within it at which a
  // fault can be injected.
  virtual std::span<const Time> instants() const { return {}; }
  // Returns when the last connection stalled by a partition resumes. Called when the faults end.
  virtual Time connections_resume_at() const { return {}; }
  // Returns when the cluster itself has last disturbed its nodes, after all other checks. That
  // counts as the end of a fault, so those checks are repeated.
  virtual Time disturbed_until() const { return {}; }
  // Returns the nodes that were certainly never removed, even if an action tried to remove them.
  virtual NodeSet never_removed() const { return 0; }
  // Returns the next extra request. Called only if the cluster is required to serve, before
  // continues_at_end() and before the checker's final requests.
  virtual ExtraLoad extra_load(Time /*faults_over_at*/) { return {}; }
  // Called after each step once the faults are over and the clients are done. Returns whether the
  // run must continue.
  virtual bool continues_at_end(const Aftermath& /*aftermath*/) { return false; }
  // Called when the run ends without a violation. The nodes handle no further events.
  virtual void passed() {}
  // Called if an exception has ended the run, to add where that happened to its violation.
  // `is_assertion` says that it was an InvariantBroken.
  virtual void explain_exception(Violated& /*violated*/, bool /*is_assertion*/) {}
  // Returns a Violated::remedy for a violation that has none, or "". Called at the end of the run.
  virtual std::string remedy_for(const Violated& /*violated*/) const { return {}; }
  // Called if the run ends without a verdict. Returns the node's ShortStory::Node::last_line.
  virtual std::string last_line_of(NodeId /*node*/) const { return {}; }
  // These two are called at the end of the run.
  virtual void add_coverage(Coverage& to) const = 0;
  virtual std::vector<MadeHold> made_holds() const { return {}; }

  // ---- copies of a run, which fork() makes between two steps

  // If this returns false, a run that would continue in a copy is made from its start instead.
  virtual bool can_be_forked() const { return true; }
  // Called in the copy, before its first step.
  virtual void forked() {}

  // ---- descriptions, which are requested only while a run is recorded

  // Tells the recorder what the node decided while handling its last event. The node is up.
  virtual void record_turn(NodeId /*node*/) {}
  // Returns the size of the first peer message in `bytes`, or 0 if it is incomplete.
  virtual std::size_t message_size(ByteSpan bytes) const = 0;
  virtual MessageWords message_words(NodeId from, NodeId to, ByteSpan message) = 0;
  // Returns the parts of `bytes` that the code under test has written, without the framing that its
  // kind has added. `bytes` is a message between nodes, or what a node has stored in one step.
  virtual std::vector<ByteSpan> unframed(ByteSpan bytes) const { return {bytes}; }
  // Describes the start of a request or, with `is_try`, of one try. Returns "" to omit the line.
  virtual std::string asked_words(const Request& request, bool is_try) const = 0;
  // Returns false if clients choose their nodes themselves, so that Request::node is unreliable.
  virtual bool aims_clients() const { return true; }
  // Returns false if the nodes do not report a leader, and may have none. Faults then target a
  // guessed one, and reports say that it is a guess.
  virtual bool names_leader(NodeId /*node*/) const { return true; }
  // Describes a node that has begun to lead. Returns an empty string if the node has a successor,
  // and the world only assumes that it still acts as a leader.
  virtual std::string lead_words(NodeId /*node*/, Generation term) const {
    return "leads in term " + std::to_string(term.value());
  }
  // Describes what may keep the node from working, as in "had a disk error". Empty if nothing does.
  virtual std::string harm_to(NodeId /*node*/) const { return {}; }
  virtual std::string ended_words(const Request& request, const Answer& answer,
                                  Duration took) const = 0;
  // Called at the end of a run that has a violation, after add_coverage(). It may end the nodes.
  virtual FailureDetails failure_details() const { return {}; }
  // Returns the differences from the user's machine that the run has met. Called at the end of a
  // run, and only if that has no verdict or its details are wanted.
  virtual reports::Differences differences() const { return {}; }
  // Returns whether the cluster can follow RunContext::followed_value. If so, fate_of_value() says
  // at the end of the run what has become of that value.
  virtual bool follows_values() const { return false; }
  virtual ValueFate fate_of_value() const { return {}; }

  // Returns gdb commands that stop where the node's code runs next. Called between two steps. In
  // them, `break_in ADDRESS` sets a breakpoint silently. If they define `arrive`, it runs at the
  // stop.
  virtual std::string breakpoints(NodeId /*node*/) const { return {}; }
  // Returns null if the nodes have no machines to look into.
  virtual const MachineAccess* machine_access() const { return nullptr; }
};

}  // namespace quorate::sim
