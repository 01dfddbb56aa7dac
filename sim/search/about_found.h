// What does a scenario show that was found by a search? Its `about`.
#pragma once

#include <cstdint>
#include <string>

#include "sim/check/verdict.h"
#include "sim/json/wording.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

// "Shrunk from scenarios/a.json, seed 7, with the mistake skips_crc: what was broken."
inline std::string about_found(const char* how, const Scenario& from, std::uint64_t seed,
                               const std::string& mistake, const Violated& violated) {
  constexpr std::size_t kLongest = 490;  // bytes; a scenario may have 500
  return reading::shown(std::string(how) + " from " + from.file + ", seed " + std::to_string(seed) +
                            (mistake.empty() ? "" : ", with the mistake " + mistake) + ": " +
                            violated.sentence + ".",
                        kLongest);
}

}  // namespace quorate::sim
