// How many processors this process can keep busy, and how much memory it has for that.
#pragma once

#include <cstdint>
#include <filesystem>

namespace quorate::sim {

// Returns the minimum of the processors in the affinity mask and the control groups' CPU quotas,
// rounded up. The result is at least 1. /proc and /sys are read below `root`.
int usable_processors(const std::filesystem::path& root = "/");

// Returns the minimum of the machine's available memory and the control groups' limits, in bytes.
std::int64_t usable_memory(const std::filesystem::path& root = "/");

}  // namespace quorate::sim
