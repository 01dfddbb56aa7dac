// MachineFacts, read from the simulated kernel.
#pragma once

#include "sim/program/simulated/run_observer.h"
#include "sim/program/simulated/run_processors.h"

namespace quorate::sim::program {

class SimulatedFacts final : public MachineFacts {
 public:
  SimulatedFacts(KernelRun& run, const RunProcessors& processors, const RunObserver& observer)
      : run_(run), processors_(processors), observer_(observer) {}

  bool is_running(NodeId node) const override {
    return std::ranges::any_of(run_.machine_now(node.value()).processes,
                               [](const auto& entry) { return runs_for_node(entry.second); });
  }
  ProcessCounts processes_of(NodeId node) const override {
    ProcessCounts all;
    for (const auto& [pid, process] : run_.machine_now(node.value()).processes)
      if (runs_for_node(process)) ++all[process.command_line];
    return all;
  }
  Time connections_resume_at() const override {
    const Time at = kernel().network.resumes_at();
    return at <= kernel().now() ? Time() : run_.in_world(at);
  }
  Time paused_until(Party client) const override { return processors_.held_until(client); }
  bool has_used_network(Party machine) const override {
    return run_.machine_now(machine).has_used_network;
  }
  bool has_written(NodeId node) const override {
    return run_.machine_now(node.value()).has_written;
  }
  bool has_data(NodeId node) const override { return run_.machine_now(node.value()).has_data; }
  bool has_given_up_serving(NodeId node, bool has_waited) const override {
    const Machine& machine = run_.machine_now(node.value());
    return machine.serving < machine.earlier_serving &&
           (machine.serving == Serving::nothing || !has_waited);
  }
  std::string caveat() const override { return observer_.gaps().caveat(); }
  bool may_need_more(Party machine) const override {
    return observer_.gaps().may_need_more(machine);
  }
  std::optional<FailedFramework> failed_framework(Party machine) const override {
    return observer_.frameworks.first_failure(machine);
  }

 private:
  const Kernel& kernel() const { return run_.kernel_now(); }

  KernelRun& run_;
  const RunProcessors& processors_;
  const RunObserver& observer_;
};

}  // namespace quorate::sim::program
