// The real machines of one run, with their network and their clock.
//
// The clock is never faster than real time. It is paused while a command that has just started
// computes, since a start takes almost no time in the simulator, and limits of time rely on that.
#pragma once

#include "sim/program/real/call_trap.h"
#include "sim/program/real/machine.h"
#include "sim/program/real/router.h"

namespace quorate::sim::program::real {

// Its functions throw CannotRun.
class Rack {
 public:
  class Owner : public Router::Links {
   public:
    // Reports a node's trapped system call, which blocks until it is resumed.
    virtual void trapped(const TrappedCall& call) = 0;
    // `is_input`: bytes or the end of the stream have arrived. Otherwise the channel can send now.
    virtual void channel_changed(Party machine, bool is_input) = 0;
    // Returns the threads that wait in trapped calls.
    virtual std::set<pid_t> held_threads() const = 0;
  };
  using Logs = std::map<std::string, StartLogs>;  // by machine

  // `system` and `owner` must outlive this object.
  Rack(const System& system, Owner& owner, std::set<long> trapped, bool can_lose_power,
       bool has_links);

  // Returns the machine, and creates it on first use.
  Machine& at(Party machine);
  // Starts the command. Returns its stream if it is a client or `agree`, and otherwise null.
  std::shared_ptr<Stream> start(Party machine, const SystemCommand& command, CommandId id);
  void start_node(Party node, const std::vector<SystemCommand>& commands);
  // Whether one of the node's own commands has a process, or an exit that is not reported yet.
  bool is_running(Party node) const;
  std::vector<pid_t> processes_of(Party node) const {
    return machines_.at(node).processes(/*only_own=*/true);
  }
  void kill(Party machine);
  // Cuts the node's power. All files but the `harmed` ones are written back first; none are if
  // `harmed` is null.
  void power_off(Party node, const HarmedFiles* harmed);
  std::shared_ptr<Stream> connect(Party client, const Endpoint& to);
  // Resets the node's TCP connections with that peer.
  void cut(Party node, Party peer);

  Time now() const { return now_; }
  void reset_clock();
  // Waits for one round of events, for at most `longest`. The clock does not pass `limit`.
  void wait(Time limit, Duration longest = kLongestPoll);
  // Returns whether the last wait() paused the clock for a command that was starting.
  bool awaits_start() const { return awaits_start_; }
  void has_started(Party machine) { starts_.erase(machine); }
  // Returns Machine::is_busy() for `machine`, or for any machine if it is 0.
  bool is_busy(Party machine) const;
  // Passes on new lines and exits, and returns the machines that had any.
  std::set<Party> report(ProgramEvents& to);
  const Logs& logs() const { return logs_; }

 private:
  struct Start {
    Time until, real_until;
  };

  void watch(Poller& poller, Stream& stream);
  bool reap(int options);
  // Passes on the node's new log lines, and returns whether it had any. Must precede take_log().
  static bool report_log_lines(Machine& node, ProgramEvents& to);
  std::vector<std::string> take_log(const Machine& machine, Machine::Command& command);

  const System& system_;
  Owner& owner_;
  const std::set<long> trapped_;
  const bool can_lose_power_;
  Router router_;
  std::map<Party, Machine> machines_;
  std::vector<std::shared_ptr<Stream>> streams_;
  std::map<Party, Start> starts_;
  Time now_;
  bool awaits_start_ = false;
  Logs logs_;
};

}  // namespace quorate::sim::program::real
