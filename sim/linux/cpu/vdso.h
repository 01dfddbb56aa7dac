// The vDSO of all programs: the library at kVdso through which they read the clock without a call.
//
// It has clock_gettime(), gettimeofday() and time(). For a clock of processor time, and once the
// thread has used up its ClockReadings, they make the system call.
#pragma once

#include "sim/linux/cpu/layout.h"

namespace quorate::sim::program {

// Maps the vDSO. Call it once in each process that has not inherited the mapping. Throws CannotRun.
void map_vdso();

// Returns the clock that the vDSO reads, which is in the page after its code.
inline ClockReadings& vdso_clock() {
  return *reinterpret_cast<ClockReadings*>(pointer_to(kVdso + kPage));
}

}  // namespace quorate::sim::program
