// Starts and stops the programs of each node, and judges their exits. A life is the time from one
// start of a node's programs to their end.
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
  // Asks the node's processes to stop. The node halts when they have exited or their time is up.
  void apply(const effects::Terminate& stop);
  // Requires that the node is up, and has several processes.
  void apply(const effects::KillProcess& loss);
  // Resets the node's disk to the files of its set-up. From then on the node runs `join`.
  void wipe(NodeId node);
  // For a drill: restarts the node at once, with only the files of its set-up. Unlike wipe(), this
  // is no reason to tolerate its later exits.
  void reset(NodeId node);
  // Allows a spare, or a node that has left the cluster, to start. It starts after at most
  // `within`.
  void invite(NodeId node, Duration within);
  // Suspends or resumes the restarts of periodic jobs. A restart would kill all other processes on
  // its machine.
  void suspend_jobs(bool is_so) { are_jobs_suspended_ = is_so; }
  // Notes whether a try of the node's `ready` is under way. Killing all processes of the machine
  // resets this.
  void set_runs_ready(NodeId node, bool is_so) { all_[node].runs_ready = is_so; }
  bool runs_ready(NodeId node) const { return all_[node].runs_ready; }
  // Halts the node if it has had a disk error or lost a process at or before `before`. `why` begins
  // the line of the trace.
  void restart_if_harmed(NodeId node, Time before, const char* why);

  // ---- events

  // Starts or halts the nodes that are due. Call it at each World::kBackendAlarm, and whenever a
  // node has run.
  void look();
  // See MachineEvents.
  void lost_process(NodeId node, CommandId command) { all_[node].killed_command = command; }
  // Judges the exit of any process on any machine. If one of a node's own commands has ended, the
  // node's life ends, too.
  void judge_exit(Party machine, Exit exit);
  // Judges an exit without ending any life, as for the exits of the warm-up.
  Judgement judge(Party machine, const Exit& exit, const ObservedOutput& output);
  // Returns whether the node's last life has ended normally under `restarts`.
  bool is_periodic_job(NodeId node) const { return all_[node].steadiness.is_job_since(Time()); }
  // Returns whether the node has shown, since the faults, that it stays up or is a periodic job.
  bool is_steady(NodeId node, Time faults_over_at) const;
  // Returns whether the node has failed, and has not yet stayed up under the load that began at
  // `load_began_at`.
  bool needs_load(NodeId node, Time load_began_at, Time faults_over_at);
  // Returns whether the node has been under load for less than `failover_ms` since it last failed.
  // Call it after needs_load().
  bool is_newly_loaded(NodeId node) const;
  // If `test` is a list: notes that each of its commands has been started at or after that time.
  void set_oldest_test(Time started_at) { oldest_test_ = started_at; }
  // Returns whether `restarts` has excused an error or a crash at or after `time`, on any node or
  // on the given one.
  bool has_failed_since(Time time) const { return failed_at_ >= time; }
  bool has_failed_since(NodeId node, Time time) const { return all_[node].failed_at >= time; }
  // Returns the summaries of the errors and crashes that were excused so far.
  const std::set<std::string>& excused_errors() const { return excused_errors_; }

 private:
  struct Life {
    Time due = Time::never();  // when a resting node is started, or a stopping one is killed
    bool is_invited = true;
    bool is_upgraded = false;
    int rests = 0, restarts = 0;
    bool runs_ready = false;
    std::optional<Time> failed_at;  // like failed_at_, but for this node alone
    Steadiness steadiness;
    Time loaded_at;  // see needs_load()
    const std::vector<SystemCommand>* commands = nullptr;
    // After kill_process: the command that has lost a process, the processes that the node had
    // before, and the time by which it must have them again.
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
  void stop_by_operator(NodeId node, const std::string& why);
  void halt(NodeId node);

  const ProgramRun run_;
  const Duration failover_;
  PerNode<Life> all_{};
  std::optional<Time> failed_at_;
  Time oldest_test_ = Time::never();
  bool are_jobs_suspended_ = false;
  std::set<std::string> excused_errors_;  // as summaries
};

}  // namespace quorate::sim::program
