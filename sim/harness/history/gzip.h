// Unpacks a history that was compressed with gzip.
#pragma once

#include <string_view>

#include "sim/harness/history/input.h"

namespace quorate::cli {

inline bool looks_like_gzip(std::string_view start) { return start.starts_with("\x1F\x8B"); }

// Returns the concatenated content of all gzip members. Reads `packed` to its end, and keeps those
// bytes and one unpacked member in memory. Reading the result throws ScenarioError if a member is
// damaged or larger than 1 GiB.
Input gunzipped(Input& packed);

}  // namespace quorate::cli
