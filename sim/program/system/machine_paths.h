// The paths that every machine has.
#pragma once

#include <string_view>

namespace quorate::sim::program {

inline constexpr std::string_view kDataFolder = "/data";
inline constexpr std::string_view kHostsFile = "/etc/hosts";
// A device: what is written to it is read as assertions, and never reaches the disk.
inline constexpr const char* kAssertionsFile = "/dev/antithesis/sdk.jsonl";

}  // namespace quorate::sim::program
