#include "sim/support/workers/usable_processors.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <fstream>
#include <optional>
#include <string>
#include <vector>

namespace quorate::sim {

namespace {

// In either version of control groups. Without a quota, the first has -1, and the second "max".
long quota_of_group(const std::filesystem::path& folder) {
  long quota_us = 0, period_us = 0;
  if (!(std::ifstream(folder / "cpu.max") >> quota_us >> period_us)) {
    std::ifstream(folder / "cpu.cfs_quota_us") >> quota_us;
    std::ifstream(folder / "cpu.cfs_period_us") >> period_us;
  }
  return quota_us > 0 && period_us > 0 ? (quota_us - 1) / period_us + 1 : LONG_MAX;
}

std::optional<std::int64_t> number_after(const std::string& name,
                                         const std::filesystem::path& path) {
  std::ifstream file(path);
  for (std::string word; file >> word;)
    if (std::int64_t number = 0; word == name && file >> number) return number;
  return {};
}

// In either version. The first also tells the limit of the groups that a container can't see.
// Cached files do not count as used, since the kernel can drop them.
std::int64_t room_in_group(const std::filesystem::path& folder) {
  const std::filesystem::path sums = folder / "memory.stat";
  std::int64_t room = number_after("hierarchical_memory_limit", sums).value_or(INT64_MAX);
  for (const char* const name : {"memory.max", "memory.high", "memory.limit_in_bytes"})
    if (std::int64_t limit = 0; std::ifstream(folder / name) >> limit) room = std::min(room, limit);
  const std::optional<std::int64_t> anonymous = number_after("anon", sums);
  room -= anonymous ? *anonymous : number_after("total_rss", sums).value_or(0);
  room -= number_after(anonymous ? "shmem" : "total_shmem", sums).value_or(0);
  return std::max<std::int64_t>(room, 0);
}

// Returns those of this process's control groups, and of the groups above them.
std::vector<std::filesystem::path> folders_of_groups(const std::filesystem::path& root) {
  std::vector<std::filesystem::path> folders;
  std::ifstream groups(root / "proc/self/cgroup");
  for (std::string number, controllers, group; std::getline(groups, number, ':') &&
                                               std::getline(groups, controllers, ':') &&
                                               std::getline(groups, group);) {
    // A container sees its own group at the top, whatever that group's name is.
    const std::filesystem::path top = root / "sys/fs/cgroup" / controllers;
    folders.push_back(top);
    for (auto own = std::filesystem::path(group).relative_path(); !own.empty();
         own = own.parent_path())
      folders.push_back(top / own);
  }
  return folders;
}

}  // namespace

int usable_processors(const std::filesystem::path& root) {
  cpu_set_t allowed;
  long least = ::sched_getaffinity(0, sizeof allowed, &allowed) == 0
                   ? CPU_COUNT(&allowed)
                   : ::sysconf(_SC_NPROCESSORS_ONLN);
  for (const std::filesystem::path& folder : folders_of_groups(root))
    least = std::min(least, quota_of_group(folder));
  return static_cast<int>(std::max(least, 1L));
}

std::int64_t usable_memory(const std::filesystem::path& root) {
  const std::optional<std::int64_t> kib = number_after("MemAvailable:", root / "proc/meminfo");
  std::int64_t least = kib ? *kib * 1024 : INT64_MAX;
  for (const std::filesystem::path& folder : folders_of_groups(root))
    least = std::min(least, room_in_group(folder));
  return least;
}

std::int64_t& memory_share() {
  static std::int64_t bytes = INT64_MAX;
  return bytes;
}

}  // namespace quorate::sim
