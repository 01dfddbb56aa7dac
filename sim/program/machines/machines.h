// The machines of a system during one run: the interface between the test and what it runs on.
//
// cluster/ and clients/ know only this. The run's World has the time and the state of the faults
// that last (partitions, pauses, slow or full disks), and a backend follows it. Each function may
// throw CannotRun.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "sim/harness/fault/fault.h"
#include "sim/program/output/assertions.h"
#include "sim/program/output/observed_output.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Bytes between the test and a program: a TCP connection, or a command's standard input and output.
// No function waits.
class Channel {
 public:
  enum class State : std::uint8_t {
    open,    // or still connecting
    closed,  // by the program; no more will arrive
    broken,  // refused, reset, or closed because the node has crashed
  };

  virtual ~Channel() = default;

  // Returns how many bytes were taken. A command's input takes all.
  virtual std::size_t send(std::string_view bytes) = 0;
  // Returns the bytes that have arrived and are not consumed yet.
  virtual std::string_view received() const = 0;
  virtual void consume(std::size_t count) = 0;
  virtual State state() const = 0;
  // Closes the connection, or kills all processes of the command's machine. Must be its last use.
  virtual void close() = 0;
};

// The number of processes for each program or command line.
using ProcessCounts = std::map<std::string, std::size_t>;

enum class DiskError : std::uint8_t { full, failed_sync, failed_call, failed_transfer };

// How a client's try of a request has ended. An `abandoned` try has had no answer.
enum class TryEnd : std::uint8_t { succeeded, failed, abandoned };

// What the programs report, also before time 0.
class ProgramEvents {
 public:
  virtual ~ProgramEvents() = default;

  virtual void printed(Party machine, CommandId command, std::string_view process,
                       std::string_view line) = 0;
  // A process has written a line to kAssertionsFile.
  virtual void asserted(Party machine, const std::string& process, std::string_view line) = 0;
  // A command has ended, or one of its other processes has failed.
  virtual void exited(Party machine, const Exit& exit) = 0;
};

// What the machines report. Only after_turn() may act on them.
class MachineEvents : public ProgramEvents {
 public:
  virtual void transmitted(Party from, Party to) = 0;
  virtual void disk_error(NodeId node, DiskError error) = 0;
  // A fault holds up the node's threads until then.
  virtual void delayed(NodeId node, Time until) = 0;
  // The fault client_crash has set in, and the client is to be killed.
  virtual void client_crashed(Party client) = 0;
  // The machine's programs have run, or its channels have news. False: run_due() must return.
  virtual bool after_turn(Party machine) = 0;
  // Whether the nodes work against a limit of time, so that a backend must not skip any.
  virtual bool is_timed() const = 0;
  // Whether the run's last checks have begun. From then on no datagram is lost, late or repeated.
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

  std::vector<NodeId> leaders;  // the nodes that have printed their role's `leader`, in that order
  Assertions assertions;
  // For each node that may be in a crash loop: how long its last start had lasted when it failed.
  std::map<Party, Duration> failed_after;
  std::vector<End> exits;  // that have not ended the warm-up, and are yet to be judged
  Partners partners;
  std::vector<std::string> alarms;  // the first errors and warnings that the nodes have printed
};

class Machines {
 public:
  virtual ~Machines() = default;

  // At time 0 the nodes are set up, and the founders run if System::starts_early.
  virtual const System& system() const = 0;
  virtual const WarmUp& warm_up() const = 0;

  // ---- time

  virtual Time now() const = 0;
  // Sets World::kBackendAlarm for what the machines do next. Call it after acting on them.
  virtual void arm() = 0;
  // Runs everything that is due. Call it when World::kBackendAlarm fires.
  virtual void run_due() = 0;
  // Asks for a MachineEvents::after_turn().
  virtual void wake(Party machine) = 0;

  // ---- processes

  // Starts the node's own commands, which are numbered from 0.
  virtual void start_node(NodeId node, const std::vector<SystemCommand>& commands) = 0;
  // Starts System::client on an empty machine. `node` is the value of {node}, or none.
  virtual std::unique_ptr<Channel> start_client(Party client, NodeId node) = 0;
  // Starts any other command; a client's machine is emptied first. Returns null unless the
  // command's traits ask for a channel.
  virtual std::unique_ptr<Channel> start(Party machine, const SystemCommand& command,
                                         CommandId id) = 0;
  // Sends SIGTERM to all processes of the node's own commands, as systemd does. A container's stop
  // signal goes only to the first process of each command.
  virtual void ask_to_stop(NodeId node) = 0;
  // Returns whether any of the node's own commands has a process.
  virtual bool is_running(NodeId node) const = 0;
  // Returns the processes of the node's own commands.
  virtual ProcessCounts processes_of(NodeId node) const = 0;
  // Kills the remaining processes of one command, reports no exits, and starts the command again.
  virtual void restart_command(NodeId node, const SystemCommand& command, CommandId id) = 0;
  // Kills all processes of the machine, and reports no exits.
  virtual void kill(Party machine) = 0;

  // ---- network

  virtual std::unique_ptr<Channel> connect(Party client, const Endpoint& to) = 0;
  // Puts the client on the same side of every partition as the machine `beside`.
  virtual void place_client(Party client, Party beside) = 0;
  // Whether a client's present command has made a socket that can reach other machines.
  virtual bool has_used_network(Party machine) const = 0;
  // Whether a client has a network socket open, or has made one since the previous call.
  virtual bool is_trying_network(Party machine) { return has_used_network(machine); }

  // ---- faults

  // Whether the node's programs have changed its disk since the set-up.
  virtual bool has_written(NodeId node) const = 0;
  // Whether the node has written more than scratch files.
  virtual bool has_data(NodeId node) const { return has_written(node); }
  // Whether the node listened on a socket before its last start, but has not since. Unless it
  // `has_waited` for a connection, the same goes for accepting one. False if unknown.
  virtual bool has_given_up_serving(NodeId /*node*/, bool /*has_waited*/) const { return false; }
  // Cuts the node's power. The arguments are those of Servers::loses_power().
  virtual void power_off(NodeId node, std::int64_t survives_percent, bool is_torn,
                         std::uint64_t noise) = 0;
  virtual void power_on(NodeId node) = 0;
  // Resets the disk to its state after the set-up. Requires that the node has no processes.
  virtual void wipe(NodeId node) = 0;
  // Damages a file, often at one of `values`. Requires that the node has no processes.
  virtual void damage(NodeId node, Damage how, std::span<const std::string> values,
                      std::uint64_t noise) = 0;
  // For a drill: from now on no byte passes between this node and any other machine.
  virtual void cut_off(NodeId node) = 0;
  // Injects the fault `stall` or `preemption`.
  virtual void hold_threads(const PlannedFault& fault) = 0;
  // Starts to watch for the system call at which the fault is to be injected.
  virtual void watch_site(const PlannedFault& /*fault*/) {}
  virtual void fail_call(const PlannedFault& fault) = 0;
  // Before a kill: undoes the later pages of a write that the node is just making, if it is.
  virtual void tear_write(NodeId /*node*/, std::uint64_t /*noise*/) {}
  // Sends SIGKILL to the process that has reached the fault's site, or else to any of the node's
  // own processes. Returns the command of that process.
  virtual CommandId kill_process(const PlannedFault& fault, std::uint64_t noise) = 0;
  // Returns the time by which TCP has retransmitted what the partitions have blocked.
  virtual Time connections_resume_at() const { return {}; }
  // Injects a fault into a client. It takes effect at one of the client's next messages.
  virtual void disturb(Party client, FaultKind how, Duration lasts) = 0;
  // The end of the client's last pause.
  virtual Time paused_until(Party client) const = 0;

  // ---- reports

  // Adds a line to the trace, if the run is traced.
  virtual void note(Party machine, const std::string& text) = 0;
  // A client is about to try a request, or that try has ended.
  virtual void note_try(Party /*client*/, const Request& /*request*/) {}
  virtual void note_end(Party /*client*/, TryEnd /*end*/) {}
  // Precedes note_end() if the try was answered. The strings are the fields of its Reply.
  virtual void note_answer(Party /*client*/, const std::string& /*literal*/,
                           const std::string& /*text*/) {}
  // The quiet period at the end of the run begins.
  virtual void note_idling() {}
  // Ends a sentence that blames the programs: "; the programs have asked for ...", or empty.
  virtual std::string caveat() const { return {}; }
  // Whether a program has asked for io_uring in vain. Most do without it, but some give up.
  virtual bool has_refused_io_uring() const { return false; }
  // Whether the machine has refused an unsupported socket option within the last millisecond.
  virtual bool has_just_refused_option(Party /*machine*/) const { return false; }
};

}  // namespace quorate::sim::program
