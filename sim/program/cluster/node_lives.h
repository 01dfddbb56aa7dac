// When the programs of each node run: their starts, their stops, and whether an exit is a
// violation.
#pragma once

#include "sim/program/cluster/program_run.h"
#include "sim/program/cluster/steadiness.h"

namespace quorate::sim::program {

class NodeLives {
 public:
  explicit NodeLives(const ProgramRun& run);

  // ---- as in Servers

  void start(NodeId node);
  void kill(NodeId node);

  // ---- faults and actions

  void apply(const effects::PowerOff& off);
  // The node halts when its processes have ended, or are overdue.
  void apply(const effects::Terminate& stop);
  // Requires that the node is up, and has several processes.
  void apply(const effects::KillProcess& loss);
  // Leaves the files of its set-up. From then on it runs `join`.
  void wipe(NodeId node);
  // For a drill: starts it again at once, with only the files of its set-up, and with no excuse.
  void reset(NodeId node);
  // A spare, or a node that has left, is to start within that time.
  void invite(NodeId node, Duration within);
  // While they are suspended, periodic jobs are not started again. Each start of a node kills all
  // else on its machine.
  void suspend_jobs(bool is_so) { are_jobs_suspended_ = is_so; }
  // Whether a try of its `ready` is under way. The end of all processes of its machine ends that.
  void set_runs_ready(NodeId node, bool is_so) { all_[node].runs_ready = is_so; }
  bool runs_ready(NodeId node) const { return all_[node].runs_ready; }
  // Halts the node, if it has had an error of its disk or lost a process, at or before that time.
  // `why` begins the line of the trace.
  void restart_if_harmed(NodeId node, Time before, const std::string& why);

  // ---- events

  // At each alarm of the stranger, and after each turn of a node.
  void look();
  // See MachineEvents.
  void lost_process(NodeId node, CommandId command) { all_[node].killed_command = command; }
  // Of any process on any machine. If a node's own command has ended, so does the node's life.
  void judge_exit(Party machine, Exit exit);
  // The same without an effect on any life, as for the exits of the warm-up.
  Judgement judge(Party machine, const Exit& exit, const ObservedOutput& output);
  // Whether its last life has ended normally under `restarts`.
  bool is_periodic_job(NodeId node) const { return all_[node].steadiness.is_job_since(Time()); }
  // Whether it has shown, after the faults that ended then, that it stays up or is a periodic job.
  bool is_steady(NodeId node, Time faults_over_at) const;
  // Whether it has failed, and has not yet stayed up under the load that has begun then.
  bool needs_load(NodeId node, Time load_began_at, Time faults_over_at);
  // After that: whether it has been under load for less than a failover since it last failed.
  bool is_newly_loaded(NodeId node) const;
  // If `test` is a list: each of its commands has been started at or after that time.
  void set_oldest_test(Time started_at) { oldest_test_ = started_at; }
  // Whether `restarts` has excused an error or a crash on any node, at or after that time.
  bool has_failed_since(Time time) const { return failed_at_ >= time; }
  bool has_failed_since(NodeId node, Time time) const { return all_[node].failed_at >= time; }
  // Of the first exit that was a violation.
  const std::set<std::string>& excused_errors() const { return excused_errors_; }

 private:
  struct Life {
    Time due = Time::never();  // of the start of one that rests, or the kill of one that stops
    bool is_invited = true;
    bool is_upgraded = false;
    int rests = 0, restarts = 0;
    bool runs_ready = false;
    std::optional<Time> failed_at;  // as failed_at_
    Steadiness steadiness;
    Time loaded_at;  // see needs_load()
    const std::vector<SystemCommand>* commands = nullptr;
    // After kill_process: whose process it was, and by when the node must have those of before.
    std::optional<CommandId> killed_command;
    ProcessCounts processes;
    bool was_starting = false;
    Time replaced_by = Time::never();
  };

  bool is(NodeId node, NodeState state) const { return run_.status.state(node) == state; }
  void launch(NodeId node);
  void end_processes(NodeId node);
  void clear_for_next_life(NodeId node);
  void await_replacement(NodeId node);
  void enter(NodeId node, NodeState state, Duration lasts);
  bool is_ok_exit(NodeId node, const Exit& exit) const;
  Circumstances circumstances_of(Party machine, const Exit& exit) const;
  void end_life(NodeId node, Judgement judgement, const Exit& exit);
  void halt(NodeId node, const std::string& why);

  const ProgramRun run_;
  const Duration failover_;
  PerNode<Life> all_{};
  std::optional<Time> failed_at_;
  Time oldest_test_ = Time::never();
  bool are_jobs_suspended_ = false;
  std::set<std::string> excused_errors_;  // as summaries
};

}  // namespace quorate::sim::program
