// Machines that are real processes, and follow the plan of a real run. Requires a sandbox.
#pragma once

#include "sim/program/real/call_pacer.h"
#include "sim/program/real/client_pacer.h"

namespace quorate::sim::program::real {

class RealMachines final : public Machines, Rack::Owner {
 public:
  // Sets the nodes up, and warms them up. All must outlive it.
  RealMachines(const System& system, const RealPlan& plan, World& world, MachineEvents& events,
               CallListener listener);

  const Rack::Logs& logs() const { return rack_.logs(); }
  const std::optional<Miss>& miss() const { return calls_.miss(); }
  void cut(NodeId one, NodeId other) { rack_.cut(one.value(), other.value()); }

  const System& system() const override { return system_; }
  const WarmUp& warm_up() const override { return warm_up_; }

  Time now() const override { return world_.now(); }
  void arm() override;
  void run_due() override;
  void wake(Party machine) override { woken_.insert(machine); }

  void start_node(NodeId node, const std::vector<SystemCommand>& commands) override {
    rack_.start_node(node.value(), commands);
  }
  std::unique_ptr<Channel> start_client(Party client, NodeId node) override;
  std::unique_ptr<Channel> start(Party machine, const SystemCommand& command,
                                 CommandId id) override;
  void ask_to_stop(NodeId node) override { rack_.at(node.value()).ask_to_stop(); }
  bool is_running(NodeId node) const override { return rack_.is_running(node.value()); }
  ProcessCounts processes_of(NodeId node) const override;
  void restart_command(NodeId node, const SystemCommand& command, CommandId id) override;
  void kill(Party machine) override;

  std::unique_ptr<Channel> connect(Party client, const Endpoint& to) override;
  void place_client(Party client, Party beside) override { states_[client].side = beside; }
  bool has_used_network(Party machine) const override { return state_of(machine).has_sent; }

  bool has_written(NodeId node) const override { return calls_.has_written(node); }
  void power_off(NodeId node, std::int64_t survives_percent, bool is_torn,
                 std::uint64_t noise) override;
  void power_on(NodeId /*node*/) override {}  // it gets its link with its first command
  void wipe(NodeId node) override;
  void damage(NodeId node, Damage how, std::span<const std::string> values,
              std::uint64_t noise) override;
  void cut_off(NodeId node) override { states_[node.value()].cut_off_until = Time::never(); }
  void hold_threads(const PlannedFault& fault) override {
    calls_.stall(fault.node, now() + fault.lasts);
  }
  void fail_call(const PlannedFault& fault) override { calls_.fail_next(fault); }
  CommandId kill_process(const PlannedFault& fault, std::uint64_t noise) override;
  Time connections_resume_at() const override { return resume_at_; }
  // At once: the plan has the time at which it has set in.
  void disturb(Party client, FaultKind how, Duration lasts) override;
  Time paused_until(Party machine) const override;

  void note(Party /*machine*/, const std::string& /*text*/) override {}
  void note_try(Party client, const Request& request) override;
  void note_end(Party client, TryEnd end) override;

 private:
  struct State {
    Party side = 0;  // 0: its own
    Time paused_until, cut_off_until;
    bool is_stopped = false, has_sent = false;
  };

  std::optional<Deadline> admit(Party from, Party to, bool has_data, bool is_udp) override;
  bool is_blocked(Party from, Party to) const override { return now() < blocked_until(from, to); }
  void trapped(const TrappedCall& call) override { is_warm_ ? calls_.take(call) : call.resume(); }
  void channel_changed(Party machine, bool is_input) override;
  std::set<pid_t> held_threads() const override { return calls_.held_threads(); }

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
  WarmUp warm_up_;
  bool is_warm_ = false;
  std::map<Party, State> states_;
  std::set<Party> woken_, answered_;
  Time moved_at_;   // the real time at which the clock last had no reason to wait
  Time resume_at_;  // the latest at which a dropped packet of TCP can be sent again
  std::size_t damages_ = 0;
};

}  // namespace quorate::sim::program::real
