// Machines that are real processes, and follow the plan of a real run. Requires a sandbox.
//
// Kills and pauses are real signals, and quorate forwards, delays or drops each packet itself.
// Errors of disks are injected into the system calls. For a power loss, quorate copies the loop
// device of the node's ext4 file system, without the page cache, and restarts the node on the copy.
// In the simulation some unsynced data may have survived, so some tries first write that data back.
#pragma once

#include "sim/program/real/call_pacer.h"
#include "sim/program/real/client_pacer.h"

namespace quorate::sim::program::real {

class RealMachines final : public Machines, MachineFacts, Journal, Rack::Owner {
 public:
  // Sets the nodes up, and warms them up. All arguments but `listener` must outlive this object.
  RealMachines(const System& system, const RealPlan& plan, World& world, MachineEvents& events,
               CallListener listener);

  const Rack::Logs& logs() const { return rack_.logs(); }
  const Course& course() const { return calls_.course(); }
  // It has the first leaders, the clients' tries, the nodes' lives and their power losses.
  const RecordedRun& recorded() const { return recorder_.recorded; }

  const System& system() const override { return system_; }
  const WarmUp& warm_up() const override { return warm_up_; }
  const MachineFacts& facts() const override { return *this; }
  Journal& journal() override { return *this; }

  void arm() override;
  void run_due() override;
  void wake(Party machine) override { woken_.insert(machine); }

  void start_node(NodeId node, const std::vector<SystemCommand>& commands) override;
  std::unique_ptr<Channel> start_client(Party client, NodeId node) override;
  std::unique_ptr<Channel> start(Party machine, const SystemCommand& command,
                                 CommandId id) override;
  void restart_command(NodeId node, const SystemCommand& command, CommandId id) override;
  void kill(Party machine) override;

  std::unique_ptr<Channel> connect(Party client, const Endpoint& to) override;
  void place_client(Party client, Party beside) override { states_[client].side = beside; }

  void apply(const Effect& effect) override;

 private:
  struct Injector;  // in real_effects.cc
  struct State {
    Party side = 0;  // the machine whose side of a partition it shares; 0: its own
    Time paused_until, cut_off_until;
    bool is_stopped = false, has_sent = false;
  };

  bool is_running(NodeId node) const override { return rack_.is_running(node.value()); }
  ProcessCounts processes_of(NodeId node) const override;
  bool has_used_network(Party machine) const override { return state_of(machine).has_sent; }
  bool has_written(NodeId node) const override { return calls_.has_written(node); }
  Time connections_resume_at() const override { return resume_at_; }
  Time paused_until(Party machine) const override;

  void note_try(Party client, const Request& request) override;
  void note_end(Party client, TryEnd end) override;
  void note_answer(Party client, const std::string& literal, const std::string& text) override {
    recorder_.answered(client, literal, text);
  }

  std::optional<Deadline> admit(Party from, Party to, bool has_data, bool is_udp) override;
  bool is_blocked(Party from, Party to) const override { return now() < blocked_until(from, to); }
  void trapped(const TrappedCall& call) override { is_warm_ ? calls_.take(call) : call.resume(); }
  void channel_changed(Party machine, bool is_input) override;
  std::set<pid_t> held_threads() const override { return calls_.held_threads(); }

  Time now() const override { return world_.now(); }
  Time blocked_until(Party from, Party to) const;
  State state_of(Party machine) const;
  void follow_pauses();
  bool deliver_news();
  void pass_time();

  const System& system_;
  const RealPlan& plan_;
  World& world_;
  MachineEvents& events_;
  Rack rack_;
  ClientPacer clients_;
  CallPacer calls_;
  RunRecorder recorder_;
  WarmUp warm_up_;
  bool is_warm_ = false;
  std::map<Party, State> states_;
  std::set<Party> woken_, answered_;
  Time moved_at_;   // the real time at which the clock last had no reason to wait
  Time resume_at_;  // the latest time at which TCP may retransmit a dropped packet
  std::size_t damages_ = 0;
};

}  // namespace quorate::sim::program::real
