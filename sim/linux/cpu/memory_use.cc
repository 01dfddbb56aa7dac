#include "sim/linux/cpu/memory_use.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "sim/linux/cpu/space.h"

namespace quorate::sim::program {

namespace {

// With all that it holds of the simulator and of other programs.
std::uint64_t bytes_of_process(const std::string& folder) {
  std::uint64_t size = 0, resident = 0;
  std::ifstream(folder + "/statm") >> size >> resident;
  return resident * kPage;
}

// This takes milliseconds.
std::uint64_t bytes_of_spaces(const std::string& folder, const std::vector<const Space*>& spaces) {
  std::uint64_t bytes = 0;
  bool is_theirs = false;
  std::ifstream mappings(folder + "/smaps");
  for (std::string line; std::getline(mappings, line);) {
    char* rest = nullptr;
    const Address at = std::strtoull(line.c_str(), &rest, 16);
    if (*rest == '-') {
      const std::uint64_t size = std::strtoull(rest + 1, nullptr, 16) - at;
      is_theirs =
          std::ranges::any_of(spaces, [&](const Space* one) { return !one->is_free(at, size); });
    } else if (is_theirs && line.starts_with("Pss:")) {
      bytes += 1024 * std::strtoull(&line[4], nullptr, 10);
    }
  }
  return bytes;
}

}  // namespace

std::uint64_t MemoryUse::proportional_bytes(const std::string& folder) {
  std::ifstream sums(folder + "/smaps_rollup");
  for (std::string word; sums >> word;)
    if (std::uint64_t kib = 0; word == "Pss:" && sums >> kib) return kib * 1024;
  return 0;
}

bool MemoryUse::exceeds(std::span<const Space* const> spaces, std::uint64_t bytes) {
  constexpr std::int64_t kPauseMs = 50, kPausePerWork = 10;
  const std::int64_t began_ms = now_ms();
  std::map<std::string, std::vector<const Space*>> by_process;
  for (const Space* space : spaces) by_process[space->real_files().folder()].push_back(space);
  std::uint64_t at_most = 0, exactly = 0;
  for (const auto& [folder, its] : by_process) at_most += bytes_of_process(folder);
  if (at_most > bytes)
    for (const auto& [folder, its] : by_process) exactly += bytes_of_spaces(folder, its);
  due_at_ms_ = began_ms + std::max(kPauseMs, kPausePerWork * (now_ms() - began_ms));
  return exactly > bytes;
}

}  // namespace quorate::sim::program
