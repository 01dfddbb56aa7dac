// Keeps the simulated programs running after their run is over, so that they can be inspected.
//
// The run sees none of this: there are no events, checks or new faults. Clocks keep their offsets,
// and a blocked link stays blocked. All other hardware is healthy. Clients are stopped.
#pragma once

#include <functional>
#include <set>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

class Epilogue final : LinkModel, TimeModel {
 public:
  static constexpr std::size_t kMostOutputBytes = 16 << 20;

  // Replaces the kernel's hooks for as long as this object exists. Both arguments must outlive it.
  Epilogue(Kernel& kernel, KernelObserver& observer);
  Epilogue(const Epilogue&) = delete;
  Epilogue& operator=(const Epilogue&) = delete;
  ~Epilogue() override;

  // Stops the processes that the machine has now. New ones will run.
  static void freeze(Machine& machine);
  // Redirects the standard output and error of the process into a new pipe with room for
  // kMostOutputBytes, and returns that pipe.
  const Pipe& capture_output(Machine& machine, Process& process);
  // Runs the programs until `is_done` returns true, or for at most `limit`. Throws CannotRun, after
  // which the kernel can't run any more.
  void run(Duration limit, const std::function<bool()>& is_done);

 private:
  Time blocked_until(Party from, Party to) const override;
  Duration wall_step(Party machine) const override { return former_.timing->wall_step(machine); }

  Kernel& kernel_;
  const KernelHooks former_;
  const Time began_at_;
  std::set<std::pair<Party, Party>> blocked_;
};

}  // namespace quorate::sim::program
