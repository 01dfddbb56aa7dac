// The resource limits of one machine. A run that exceeds one ends without a verdict.
//
// Each function throws a CannotRun that names the machine and the limit.
#pragma once

#include "sim/linux/cpu/memory_use.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/support/workers/call_site.h"

namespace quorate::sim::program {

void check_output_and_files(const Machine& machine);
void check_room_for_thread(const Machine& machine);
void check_memory(const Kernel& kernel, const Machine& machine);

// Calls Space::run(), enforces the machine's memory limit, and adds the real processor time to
// `process.cost`.
inline Stop run_within_limit(const Kernel& kernel, const Machine& machine, const Process& process,
                             Registers& registers, ClockReadings& clock,
                             std::span<const Address> loops = {}) {
  const std::int64_t before_us = RealMemory::us_in_programs();
  const Stop stop = process.space->run(registers, clock, kernel.settings.memory_bytes, loops);
  process.cost->own_code_us += RealMemory::us_in_programs() - before_us;
  ++call_site->slices;
  if (stop.kind == Stop::Kind::spins || MemoryUse::is_due()) check_memory(kernel, machine);
  return stop;
}

}  // namespace quorate::sim::program
