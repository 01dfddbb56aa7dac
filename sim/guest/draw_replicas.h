// One run of replicas under test as a picture.
#pragma once

#include <quorate/test.h>

#include <cstdint>
#include <optional>
#include <string>

#include "sim/spec/scenario.h"

namespace quorate::sim {

// An SVG that ends with the run's violation, if it has one. Nothing: the code under test dies
// before there is anything to draw, or in its explain().
std::optional<std::string> draw_replicas(const Testing& testing, const Scenario& scenario,
                                         std::uint64_t seed);

}  // namespace quorate::sim
