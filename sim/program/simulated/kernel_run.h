// What the parts of the simulated machines share during one run: the world, which has the faults
// and the time, and the kernel, which has the rest.
#pragma once

#include "sim/program/recorded/recorded_run.h"
#include "sim/program/simulated/site_watcher.h"

namespace quorate::sim::program {

struct KernelRun {
  Time in_world(Time of_kernel) const { return Time() + (of_kernel - origin); }
  Time in_kernel(Time of_world) const { return of_world + (origin - Time()); }

  // Sets the kernel's clock to the world's, and returns the kernel. During a step, as in a kernel
  // hook, the clock stays: that of a running machine is ahead of the world's.
  Kernel& kernel_now() {
    if (!is_in_step) kernel.agenda.now = in_kernel(world.now());
    return kernel;
  }
  Machine& machine_now(Party party) { return kernel_now().machines.at(party); }

  // Returns a random number in [0, bound).
  std::uint64_t draw(Party machine, std::uint64_t bound) {
    return world.choice().below(bound, Purpose::program_faults, whom_of(machine), draws++);
  }
  void record(const RecordedRun::Change& change) const {
    if (recorder != nullptr) recorder->changed(change);
  }

  const System& system;
  World& world;
  MachineEvents& events;
  RunRecorder* const recorder;  // null unless a real run is to follow this one
  Kernel kernel;
  const Time origin = kernel.now();  // the kernel's time at the world's time 0
  SiteWatcher sites{world};
  std::uint64_t draws = 0;
  bool is_in_step = false;
};

inline bool runs_for_node(const Process& process) {
  return !process.status && process.command.is_of_node();
}

}  // namespace quorate::sim::program
