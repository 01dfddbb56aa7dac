// The assertions that programs write as the JSON lines of Antithesis's SDKs, to a device that each
// machine has (kAssertionsFile).
//
// A failed "always" and a reached "unreachable" are violations. Each assertion that must be hit is
// also a probe, which a program may declare before it meets it. Other objects are ignored.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/check/check.h"

namespace quorate::sim::program {

inline constexpr About kAssertionsHold{
    "always_assertions_hold", "", kAnyLeader,
    R"(no "always" of a program's own assertions fails, and no "unreachable" is reached)"};

struct Assertions {
  // Takes any line. Returns words for the trace, which are empty unless the line has news.
  std::string read(std::string_view line, const std::string& process, const std::string& host);

  std::optional<std::string> failure;           // the sentence of the first
  std::map<std::string, std::uint64_t> probes;  // as in Coverage::reached
};

}  // namespace quorate::sim::program
