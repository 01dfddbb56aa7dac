// The machines of a system during one run: the interface between the test and what it runs on.
//
// cluster/ and clients/ use only this interface. The run's World holds the time and the state of
// lasting faults (partitions, pauses, slow or full disks), which a backend must apply to its
// machines. Each function may throw CannotRun.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "sim/harness/fault/fault.h"
#include "sim/program/machines/client_access.h"
#include "sim/program/machines/machine_facts.h"
#include "sim/program/output/assertions.h"
#include "sim/program/output/log_reader.h"
#include "sim/program/output/observed_output.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

enum class DiskError : std::uint8_t { full, failed_sync, failed_call, failed_transfer };

// Callbacks for the programs' output and exits, during both the warm-up and the run.
class ProgramEvents {
 public:
  virtual ~ProgramEvents() = default;

  virtual void printed(Party machine, CommandId command, std::string_view process,
                       std::string_view line) = 0;
  // A node's own commands have written a complete line to their standard output or error, or to one
  // of the node's `log_files`. A backend need not call it unless System::has_log_lines().
  virtual void logged(NodeId node, const std::string& line) = 0;
  // A process has written a line to kAssertionsFile.
  virtual void asserted(Party machine, const std::string& process, std::string_view line) = 0;
  // A command has ended, or one of its other processes has failed.
  virtual void exited(Party machine, const Exit& exit) = 0;
};

// Callbacks for the events of a run. Only after_turn() may act on the machines.
class MachineEvents : public ProgramEvents {
 public:
  virtual void transmitted(Party from, Party to) = 0;
  virtual void disk_error(NodeId node, DiskError error) = 0;
  // A fault delays the node's threads until that time.
  virtual void delayed(NodeId node, Time until) = 0;
  // The fault `hold` delays a message until that time.
  virtual void held_message(Time /*until*/) {}
  // A fault has killed a process of that command.
  virtual void lost_process(NodeId node, CommandId command) = 0;
  // The fault client_crash has begun, and the client is to be killed.
  virtual void client_crashed(Party client) = 0;
  // Called after the machine's programs have run (a "turn"), or one of its channels has changed. If
  // this returns false, run_due() must return at once.
  virtual bool after_turn(Party machine) = 0;
  // Returns whether the nodes are working against a time limit, so that a backend must not skip any
  // time.
  virtual bool is_timed() const = 0;
  // Returns whether the run's last checks have begun. From then on no message is held, and no
  // datagram is lost, late or repeated.
  virtual bool is_ending() const = 0;
};

// Which nodes have exchanged bytes.
class Partners {
 public:
  void add(Party from, Party to) {
    if (is_client(from) || is_client(to) || from == to) return;
    sets_[NodeId(from)] |= bit(NodeId(to));
    sets_[NodeId(to)] |= bit(NodeId(from));
  }
  NodeSet of(NodeId node) const { return sets_[node]; }

 private:
  PerNode<NodeSet> sets_{};
};

// What the programs have reported before time 0.
struct WarmUp {
  struct End {
    Party machine = 0;
    Exit exit;
    ObservedOutput output;  // what the machine had printed by then
  };

  std::vector<NodeId> leaders;  // the nodes that have printed that they lead, in that order
  std::vector<LogFact> log_facts;
  NearestLines nearest_lines;
  Assertions assertions;
  // For each node that may be in a crash loop: how long its last start had lasted when it failed.
  std::map<Party, Duration> failed_after;
  std::vector<End> exits;  // the exits that are yet to be judged
  // If the last of `exits` has cut the warm-up short: its description, with the node's last lines.
  std::string failure;
  bool has_crashed = false;  // that exit was a failed assertion or a memory fault
  Partners partners;
  std::vector<std::string> alarms;  // the first errors and warnings that the nodes have printed
  FirstData data;                   // what a client has written
  std::string wrong_answer;         // describes a read after that which has found a wrong value

  bool has_failed() const { return !failure.empty() || !wrong_answer.empty(); }
};

// At time 0 the nodes are set up. With System::starts_early, all but the spares are running.
class Machines : public ClientAccess {
 public:
  virtual const WarmUp& warm_up() const = 0;
  virtual const MachineFacts& facts() const = 0;

  // ---- time

  // Sets World::kBackendAlarm for what the machines do next. Call it after acting on them.
  virtual void arm() = 0;
  // Runs everything that is due. Call it when World::kBackendAlarm fires.
  virtual void run_due() = 0;

  // ---- processes

  // Starts the node's own commands, which are numbered from 0.
  virtual void start_node(NodeId node, const std::vector<SystemCommand>& commands) = 0;
  // Starts a command of another kind; a client's machine is emptied first. Returns null unless the
  // command's traits ask for a channel.
  virtual std::unique_ptr<Channel> start(Party machine, const SystemCommand& command,
                                         CommandId id) = 0;
  // Kills the remaining processes of one command, reports no exits, and starts the command again.
  virtual void restart_command(NodeId node, const SystemCommand& command, CommandId id) = 0;
  // Kills all processes of the machine, and reports no exits.
  virtual void kill(Party machine) = 0;

  // ---- network

  // Puts the client on the same side of every partition as the machine `beside`.
  virtual void place_client(Party client, Party beside) = 0;
  // Returns whether a client has a network socket open, or has made one since the previous call.
  virtual bool is_trying_network(Party machine) { return facts().has_used_network(machine); }

  // ---- faults and drills

  // Throws CannotRun if the backend refuses the effect. A backend visits the variant without a
  // catch-all, so that a new effect does not compile until every backend handles it.
  virtual void apply(const Effect& effect) = 0;
};

}  // namespace quorate::sim::program
