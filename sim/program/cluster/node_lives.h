// When the programs of each node run: their starts, their stops, and whether an exit is a
// violation.
//
// For the world a node is up while its machine is. Its programs may still be *resting*: those of a
// spare that nobody has added, or of a node that has had a right to end, and is started again
// later.
#pragma once

#include "sim/check/checker.h"
#include "sim/program/simulated/run_surroundings.h"

namespace quorate::sim::program {

class NodeLives {
 public:
  // All must outlive it.
  NodeLives(RunSurroundings& around, const RunContext& run, Checker& checker);

  // ---- as in Servers

  void start(NodeId node);
  void lose_power(NodeId node, const PowerLoss& loss);
  void kill(NodeId node);
  bool is_halted(NodeId node) const { return all_[node].state == State::halted; }

  // ---- faults and actions

  // Sends SIGTERM, if the node is up. It halts when its processes have ended, or are overdue.
  void stop(NodeId node);
  // From its next start on.
  void upgrade(NodeId node) { all_[node].is_upgraded = true; }
  // Leaves the files of its set-up. From then on it runs `join`.
  void wipe(NodeId node);
  // A spare, or a node that has left, is to start within that time.
  void invite(NodeId node, Duration within);
  // Halts the node, if it has had an error of its disk at or before that time.
  void restart_after_error(NodeId node, Time before, const std::string& why);

  // ---- events

  // At each alarm of the stranger, and after each turn of a node.
  void look();
  // Of one of the node's own commands.
  void judge_exit(NodeId node, const Exit& exit);
  // Of the first exit that was a violation.
  const std::vector<CodeAddress>& crash_stack() const { return crash_stack_; }

 private:
  enum class State : std::uint8_t { down, unpowered, up, resting, stopping, halted };
  struct Life {
    State state = State::down;
    Time due = Time::never();  // of the start of one that rests, or the kill of one that stops
    bool is_invited = true;
    bool joins = false;
    bool is_upgraded = false;
    int rests = 0;
  };

  Machine& machine(NodeId node) { return around_.kernel().machines.at(node.value()); }
  void launch(NodeId node);
  void end_processes(NodeId node);
  void enter(NodeId node, State state, Duration lasts);
  void halt(NodeId node, const std::string& why);

  RunSurroundings& around_;
  World& world_;
  Checker& checker_;
  const Duration failover_;
  PerNode<Life> all_{};
  std::vector<CodeAddress> crash_stack_;
};

}  // namespace quorate::sim::program
