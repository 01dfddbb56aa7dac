// The nodes of one kind during a run: what the runner asks of them.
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

namespace quorate::sim {

class Recorder;  // recorder.h

// All of it stays until the run is over.
struct RunContext {
  const Scenario* scenario = nullptr;  // with its variations applied
  const Plan* plan = nullptr;
  World* world = nullptr;
  Recorder* recorder = nullptr;     // null: nobody wants the run's events
  std::uint32_t attempt = 0;        // how often this run has been ended by RunAgain (run_again.h)
  std::string followed_value = {};  // these two as in RunOptions
  bool lists_build_ids = false;
  std::span<const std::string> known_assertions = {};  // as in NodeKind
  bool lists_sites = false;                            // as in RunOptions
};

// What the faults have left. A late fault, which waits for an event, changes it again.
struct Aftermath {
  Time faults_over_at;
  bool can_recover = true;  // enough nodes are left for the cluster to serve
};

// Requests that a cluster needs after those of its scenario, and before the last checks.
struct ExtraLoad {
  enum class Next : std::uint8_t { none, wait, write, read };

  Next next = Next::none;                       // with `wait` the cluster has set an alarm
  NodeId node = {};                             // none: any
  workload::Wish wish = workload::Wish::write;  // of a write
};

class Cluster {
 public:
  virtual ~Cluster() = default;

  // ---- the run

  // Before the world is reset with these settings, which it may complete.
  virtual Servers& prepare(const Scenario& scenario, WorldSettings& settings) = 0;
  // The world is new, and no node is started yet. Returns the checker, which has begun, too.
  virtual Checker& begin(const RunContext& run) = 0;
  // Sets their manners, and what the nodes can take.
  virtual void equip(ClientsSettings& clients) = 0;
  virtual FormatFaults* format_faults() { return nullptr; }
  // World::choice() is another from now on: so are the dice that it has given to the nodes.
  virtual void dice_changed() {}
  // Of a party of its own: World::is_of_stranger().
  virtual void happened(const Happening& /*happening*/) {}
  // For `explore`: times within the last step, if that has taken time, at which a fault may strike.
  virtual std::span<const Time> instants() const { return {}; }
  // When the last connection that a partition has held up will resume. Asked when faults end.
  virtual Time connections_resume_at() const { return {}; }
  // Returns the nodes that no action has removed, if that is certain, even though one may have
  // tried.
  virtual NodeSet never_removed() const { return 0; }
  // Called before goes_on_at_end(), and before the checker's own last requests, if the cluster must
  // serve.
  virtual ExtraLoad extra_load(Time /*faults_over_at*/) { return {}; }
  // Called after each step once the faults are over and the clients are done. Returns whether the
  // run must continue.
  virtual bool goes_on_at_end(const Aftermath& /*aftermath*/) { return false; }
  // The run is over, and no check has objected. The nodes get no further turn.
  virtual void passed() {}
  // At the end.
  virtual void add_coverage(Coverage& to) const = 0;
  virtual std::vector<MadeHold> made_holds() const { return {}; }

  // ---- copies of a run, which fork() makes between two steps

  // False: a run that would continue in a copy is made from its start.
  virtual bool can_be_forked() const { return true; }
  // In the copy, before its first step.
  virtual void forked() {}

  // ---- its words, asked for only while a run is recorded

  // Tells the recorder what the node, which is up, has decided in its last turn.
  virtual void record_turn(NodeId /*node*/) {}
  // The size of the message between nodes with which these bytes begin; 0: it is not whole yet.
  virtual std::size_t message_size(ByteSpan bytes) const = 0;
  virtual MessageWords message_words(NodeId from, NodeId to, ByteSpan message) = 0;
  // Of a message between nodes, or of what a node has stored in one step: the parts that the code
  // under test has written, without the frames that its kind has added.
  virtual std::vector<ByteSpan> unframed(ByteSpan bytes) const { return {bytes}; }
  // What a client does when a request begins, or at a try. Empty: it is not worth a line.
  virtual std::string asked_words(const Request& request, bool is_try) const = 0;
  // False: a client chooses its node by itself, so Request::node does not tell which one it asks.
  virtual bool aims_clients() const { return true; }
  // False: the nodes do not say which of them leads, and may have no leader at all. Faults then aim
  // at the node that has last confirmed a write, which reports do not call a leader.
  virtual bool names_leader(NodeId /*node*/) const { return true; }
  // Of a node that has begun to lead.
  virtual std::string lead_words(Generation term) const {
    return "leads in term " + std::to_string(term.value());
  }
  virtual std::string ended_words(const Request& request, const Answer& answer,
                                  Duration took) const = 0;
  // At the end of a run that has a violation.
  virtual FailureDetails failure_details() const { return {}; }
  // Whether it can follow RunContext::followed_value. If so, at the end: what has become of it.
  virtual bool follows_values() const { return false; }
  virtual std::string cause_of_loss() const { return {}; }

  // Lines for gdb, between two steps: they make it stop where that node's code runs next.
  // `break_in ADDRESS` sets a breakpoint without a word; `arrive`, if they define it, runs at the
  // stop.
  virtual std::string breakpoints(NodeId /*node*/) const { return {}; }
};

}  // namespace quorate::sim
