// Machines on the simulated Linux. This class joins a kernel to the world of one run.
#pragma once

#include "sim/program/simulated/channels.h"
#include "sim/program/simulated/run_disks.h"
#include "sim/program/simulated/run_links.h"
#include "sim/program/simulated/simulated_facts.h"
#include "sim/program/simulated/simulated_journal.h"

namespace quorate::sim::program {

class SimulatedMachines final : public Machines {
 public:
  // All arguments must outlive this object. `recorder` may be null, and otherwise requires a traced
  // run.
  SimulatedMachines(Testbed& bed, const RunContext& context, MachineEvents& events,
                    RunRecorder* recorder, bool shows_calls);

  // Returns the kernel at the world's time. Call arm() after acting on it.
  Kernel& kernel() { return run_.kernel_now(); }
  const KernelRun& run() const { return run_; }
  const RunTrace& trace() const { return trace_; }
  const RunLinks& links() const { return links_; }
  const RunDisks& disks() const { return disks_; }
  const RunObserver& observer() const { return observer_; }

  const System& system() const override { return bed_.system; }
  const WarmUp& warm_up() const override { return bed_.warm_up(); }
  const MachineFacts& facts() const override { return facts_; }
  Journal& journal() override { return journal_; }

  Time now() const override { return run_.world.now(); }
  void arm() override;
  void run_due() override;
  void wake(Party machine) override { kernel().agenda.stir(machine); }

  void start_node(NodeId node, const std::vector<SystemCommand>& commands) override;
  std::unique_ptr<Channel> start_client(Party client, NodeId node) override;
  bool has_room_for_client(Party client) const override {
    return bed_.has_room_for_client(kernel_now_(), client);
  }
  std::unique_ptr<Channel> start(Party machine, const SystemCommand& command,
                                 CommandId id) override;
  void restart_command(NodeId node, const SystemCommand& command, CommandId id) override;
  void kill(Party machine) override;

  std::unique_ptr<Channel> connect(Party client, const Endpoint& to) override;
  void place_client(Party client, Party beside) override { links_.place_client(client, beside); }
  bool is_trying_network(Party machine) override;

  void apply(const Effect& effect) override;

 private:
  struct Injector;  // in simulated_effects.cc

  Testbed& bed_;
  KernelRun run_;
  const KernelNow kernel_now_ = [this]() -> Kernel& { return kernel(); };
  RunTrace trace_;
  RunProcessors processors_{run_};
  RunLinks links_{run_, trace_, processors_};
  RunDisks disks_;
  RunObserver observer_;
  SimulatedFacts facts_{run_, processors_, observer_};
  SimulatedJournal journal_{run_, trace_};
  Time armed_for_ = Time::never();
  Time collects_stores_at_;
};

}  // namespace quorate::sim::program
