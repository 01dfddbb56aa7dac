// The `about` of a scenario that a search has found.
#pragma once

#include <cstdint>
#include <string>

#include "sim/check/verdict.h"
#include "sim/fault/pinned.h"
#include "sim/json/wording.h"
#include "sim/run/node_kind.h"
#include "sim/scenario/scenario_format.h"

namespace quorate::sim {

// "Shrunk from scenarios/a.json, seed 7, with the mistake skips_crc: what was broken."
inline std::string about_found(const char* how, const NodeKind& kind, const Scenario& from,
                               std::uint64_t seed, const Violated& violated) {
  constexpr std::size_t kLongest = 490;  // bytes; a scenario may have 500
  const std::string mistake = kind.mistake().empty() ? "" : ", with the mistake " + kind.mistake();
  return reading::shown(std::string(how) + " from " + from.file + ", seed " + std::to_string(seed) +
                            mistake + ": " + violated.sentence + ".",
                        kLongest);
}

}  // namespace quorate::sim
