// How many processors this process can keep busy, and how much memory it has for that.
#pragma once

#include <cstdint>
#include <filesystem>

namespace quorate::sim {

// Returns the minimum of the processors in the affinity mask and the control groups' CPU quotas,
// rounded up. The result is at least 1. /proc and /sys are read below `root`.
int usable_processors(const std::filesystem::path& root = "/");

// Returns the minimum of the machine's available memory and of what the limit of each control group
// leaves beside its present processes, in bytes.
std::int64_t usable_memory(const std::filesystem::path& root = "/");

// The bytes that this process should not exceed. It has no limit unless its parent has given it
// one.
std::int64_t& memory_share();

}  // namespace quorate::sim
