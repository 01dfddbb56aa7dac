// Advice on how to build a system's programs so that its sweeps are faster.
#pragma once

#include <string>

#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Returns a sentence, or an empty string if there is no advice.
std::string advice_on_build(const System& system);

}  // namespace quorate::sim::program
