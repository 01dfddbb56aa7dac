// What one machine may use up in a run. Beyond that the run has no verdict.
//
// Each function throws a CannotRun that names the machine and the limit.
#pragma once

#include "sim/program/cpu/memory_use.h"
#include "sim/program/kernel/kernel.h"

namespace quorate::sim::program {

void check_output_and_files(const Machine& machine);
void check_memory(const Kernel& kernel, const Machine& machine);

// Space::run(), within the machine's memory.
inline Stop run_within_limit(const Kernel& kernel, const Machine& machine, Space& space,
                             Registers& registers, ClockReadings& clock,
                             std::span<const Address> loops = {}) {
  const Stop stop = space.run(registers, clock, kernel.settings.memory_bytes, loops);
  if (stop.kind == Stop::Kind::spins || MemoryUse::is_due()) check_memory(kernel, machine);
  return stop;
}

}  // namespace quorate::sim::program
