// Compares what the command `agree` has printed on two nodes of one role.
#pragma once

#include <string_view>

#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Returns the offset in `one` at which the outputs first differ, or npos. Without `agree_exactly`,
// each node's own address or name is no difference.
std::size_t first_difference(const System& system, Party of_one, std::string_view one,
                             Party of_other, std::string_view other);

}  // namespace quorate::sim::program
