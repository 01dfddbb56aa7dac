// The processors and clocks of a simulated run: their speeds, their pauses, and held threads.
#pragma once

#include <map>
#include <vector>

#include "sim/program/simulated/kernel_run.h"

namespace quorate::sim::program {

class RunProcessors final : public TimeModel {
 public:
  explicit RunProcessors(KernelRun& run) : run_(run) {}

  // Draws each node's scheduler and clock. Requires that the kernel is attached.
  void draw_settings();
  // Injects the fault `stall` or `preemption`.
  void hold_threads(const PlannedFault& fault);
  // Lets an interrupted fault hold threads again, once the fault that interrupted it is over.
  void resume_holds();
  // Applies the fault slow_node. Call it whenever the node has run.
  void keep_busy(NodeId node, std::uint64_t nth);
  // These two use the world's time.
  void pause_client(Party client, Time until) {
    held_until_[client] = std::max(held_until(client), until);
  }
  Time held_until(Party machine) const;

  Time paused_until(Party machine) const override;
  Duration wall_step(Party machine) const override;
  bool interrupts(Time at) const override;
  bool may_skip_time() const override { return !run_.events.is_timed(); }

 private:
  void set_clocks_apart();

  KernelRun& run_;
  World& world_ = run_.world;
  PerNode<Duration> skews_{};
  std::map<Party, Time> held_until_;
  std::map<std::uint32_t, PlannedFault> holding_faults_;  // by Holding::fault
  std::vector<Holding> interrupted_;  // interrupted by a later fault that ends sooner
};

}  // namespace quorate::sim::program
