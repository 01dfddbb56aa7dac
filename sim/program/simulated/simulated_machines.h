// Machines on the simulated Linux.
#pragma once

#include "sim/program/simulated/run_hooks.h"

namespace quorate::sim::program {

class SimulatedMachines final : public Machines {
 public:
  // All must outlive it.
  SimulatedMachines(Testbed& bed, RunHooks& hooks, const World& world)
      : bed_(bed), hooks_(hooks), world_(world) {}

  const System& system() const override { return bed_.system; }
  const WarmUp& warm_up() const override { return bed_.warm_up(); }

  Time now() const override { return world_.now(); }
  void arm() override { hooks_.arm(); }
  void run_due() override { hooks_.catch_up(); }
  void wake(Party machine) override { kernel().agenda.stir(machine); }

  void start_node(NodeId node, const std::vector<SystemCommand>& commands) override;
  std::unique_ptr<Channel> start_client(Party client, NodeId node) override;
  std::unique_ptr<Channel> start(Party machine, const SystemCommand& command,
                                 CommandId id) override;
  void ask_to_stop(NodeId node) override;
  bool is_running(NodeId node) const override;
  ProcessCounts processes_of(NodeId node) const override;
  void restart_command(NodeId node, const SystemCommand& command, CommandId id) override;
  void kill(Party machine) override;

  std::unique_ptr<Channel> connect(Party client, const Endpoint& to) override;
  void place_client(Party client, Party beside) override { hooks_.place_client(client, beside); }
  bool has_used_network(Party machine) const override { return at(machine).has_used_network; }
  bool is_trying_network(Party machine) override;

  bool has_written(NodeId node) const override { return at(node.value()).has_written; }
  bool has_data(NodeId node) const override { return at(node.value()).has_data; }
  bool has_given_up_serving(NodeId node, bool has_waited) const override {
    const Machine& machine = at(node.value());
    return machine.serving < machine.earlier_serving &&
           (machine.serving == Serving::nothing || !has_waited);
  }
  void power_off(NodeId node, std::int64_t survives_percent, bool is_torn,
                 std::uint64_t noise) override;
  void power_on(NodeId node) override;
  void wipe(NodeId node) override;
  void damage(NodeId node, Damage how, std::span<const std::string> values,
              std::uint64_t noise) override;
  void cut_off(NodeId node) override { hooks_.cut_off(node); }
  void hold_threads(const PlannedFault& fault) override { hooks_.hold_threads(fault); }
  void watch_site(const PlannedFault& fault) override { hooks_.watch_site(fault); }
  void fail_call(const PlannedFault& fault) override { hooks_.watch_site(fault); }
  void tear_write(NodeId node, std::uint64_t noise) override;
  CommandId kill_process(const PlannedFault& fault, std::uint64_t noise) override;
  Time connections_resume_at() const override;
  void disturb(Party client, FaultKind how, Duration lasts) override {
    hooks_.disturb(client, how, lasts);
  }
  Time paused_until(Party client) const override { return hooks_.held_until(client); }

  void note(Party machine, const std::string& text) override { hooks_.tell(machine, text); }
  void note_try(Party client, const Request& request) override;
  void note_end(Party client, TryEnd end) override;
  void note_answer(Party client, const std::string& literal, const std::string& text) override;
  void note_idling() override;
  std::string caveat() const override { return hooks_.gaps().caveat(); }
  bool has_just_refused_option(Party machine) const override;
  bool has_refused_io_uring() const override {
    return hooks_.gaps().missing_calls.contains("io_uring_setup");
  }

 private:
  Kernel& kernel() const { return hooks_.kernel(); }
  Machine& at(Party machine) const { return kernel().machines.at(machine); }

  Testbed& bed_;
  RunHooks& hooks_;
  const World& world_;
};

}  // namespace quorate::sim::program
