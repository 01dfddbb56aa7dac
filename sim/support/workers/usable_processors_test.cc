#include "sim/support/workers/usable_processors.h"

#include <doctest/doctest.h>
#include <stdlib.h>

#include <fstream>
#include <map>
#include <string>

#include "sim/support/system/temp_folder.h"

namespace quorate::sim::usable_processors_test {

namespace fs = std::filesystem;

// `files`: by their paths below /sys/fs/cgroup.
auto measured(auto measure, const std::string& groups, std::map<std::string, std::string> files) {
  const TempFolder root("quorate_groups");
  files["../../../proc/self/cgroup"] = groups;
  for (const auto& [name, text] : files) {
    const fs::path path = (fs::path(root.path()) / "sys/fs/cgroup" / name).lexically_normal();
    fs::create_directories(path.parent_path());
    std::ofstream(path) << text;
  }
  return measure(root.path());
}

int processors_with(const std::string& groups, const std::map<std::string, std::string>& files) {
  return measured(usable_processors, groups, files);
}

TEST_CASE("memory: the least of what is available and of the groups' limits counts") {
  const auto memory_with = [](const char* groups, const char* file, const char* limit) {
    return measured(
        usable_memory, groups,
        {{"../../../proc/meminfo", "MemTotal: 9 kB\nMemAvailable: 8 kB\n"}, {file, limit}});
  };
  CHECK(memory_with("0::/a/b\n", "a/b/memory.max", "max\n") == 8192);
  CHECK(memory_with("0::/a/b\n", "a/memory.max", "4096\n") == 4096);
  CHECK(memory_with("3:memory:/docker/1\n", "memory/memory.limit_in_bytes", "2048\n") == 2048);
}

TEST_CASE("memory: what a group already uses is not available, except for its cached files") {
  CHECK(measured(usable_memory, "0::/a\n",
                 {{"a/memory.max", "9000\n"},
                  {"a/memory.high", "8000\n"},
                  {"a/memory.stat", "anon 1000\nfile 5000\nshmem 200\n"}}) == 6800);
  CHECK(measured(usable_memory, "3:memory:/docker/1\n",
                 {{"memory/memory.limit_in_bytes", "9223372036854771712\n"},
                  {"memory/memory.stat",
                   "shmem 1\nhierarchical_memory_limit 8000\ntotal_cache 5000\n"
                   "total_rss 1000\ntotal_shmem 200\n"}}) == 6800);
}

TEST_CASE("processors: the least quota of a group and of those above it counts") {
  const int all = processors_with("", {});
  CHECK(all >= 1);
  CHECK(processors_with("0::/a/b\n", {{"a/b/cpu.max", "max 100000\n"}}) == all);
  CHECK(processors_with("0::/a/b\n", {{"a/cpu.max", "50000 100000\n"}}) == 1);
  CHECK(processors_with("0::/\n", {{"cpu.max", "150000 100000\n"}}) == std::min(all, 2));
  CHECK(processors_with("3:memory:/\n2:cpu,cpuacct:/docker/1\n",
                        {{"cpu,cpuacct/cpu.cfs_quota_us", "100000\n"},
                         {"cpu,cpuacct/cpu.cfs_period_us", "100000\n"}}) == 1);
}

}  // namespace quorate::sim::usable_processors_test
