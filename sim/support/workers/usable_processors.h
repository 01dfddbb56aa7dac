// How many processors this process can keep busy, and how much memory it has for that.
#pragma once

#include <cstdint>
#include <filesystem>

namespace quorate::sim {

// The least of those that its affinity allows, and of its control groups' quotas, rounded up. At
// least 1. `root` has /proc and /sys.
int usable_processors(const std::filesystem::path& root = "/");

// In bytes: the least of what the machine has available, and of its control groups' limits.
std::int64_t usable_memory(const std::filesystem::path& root = "/");

}  // namespace quorate::sim
