// Finds the line number of each value in a JSON text, since the parser does not report positions.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include "sim/support/json/json_value.h"

namespace quorate::sim::reading {

// Returns a map from JSON pointers to line numbers, from 1. A member gets the line of its key.
// Requires that `whole` was parsed from `text`.
std::map<std::string, std::size_t> value_lines(std::string_view text, const JsonValue& whole);

}  // namespace quorate::sim::reading
