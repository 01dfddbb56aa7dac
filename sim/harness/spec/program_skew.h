// How far apart the wall clocks of programs are at the beginning of a run.
#pragma once

#include <cstdint>

#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

// Returns the largest difference. Unless the scenario states one, it is usual for NTP.
inline std::int64_t skew_us_of_programs(const ClockSpec& spec) {
  constexpr std::int64_t kUsualSkewUs = 5000;
  const bool is_stated = spec.states_default_skew || spec.skew_us != ClockSpec().skew_us;
  return is_stated ? spec.skew_us : kUsualSkewUs;
}

}  // namespace quorate::sim
