#include "sim/search/commit.h"

#include <array>
#include <cstdio>
#include <cstdlib>

#include "core/base/crc32.h"
#include "reports/sweep_result.h"

namespace quorate::sim {

std::string current_commit() {
  if (FILE* git = ::popen("git rev-parse --verify --quiet HEAD 2>/dev/null", "r")) {
    char hash[65] = {};
    const bool is_read = std::fscanf(git, "%64[0-9a-f]", hash) == 1;
    if (::pclose(git) == 0 && is_read) return hash;
  }
  for (const char* variable : {"GITHUB_SHA", "CI_COMMIT_SHA"})
    if (const char* value = std::getenv(variable)) return value;
  return {};
}

std::uint64_t current_build() {
  FILE* const program = std::fopen("/proc/self/exe", "rbe");
  if (program == nullptr) return 0;
  std::uint32_t crc = 0;
  std::array<Byte, 1 << 16> bytes;
  while (const std::size_t count = std::fread(bytes.data(), 1, bytes.size(), program))
    crc = crc32(ByteSpan(bytes.data(), count), crc);
  std::fclose(program);
  return crc;
}

std::uint64_t first_seed_of(const std::string& commit) {
  if (commit.empty()) return 0;
  return (reports::fingerprint_of(commit) % 999'999 + 1) * 1'000'000'000;
}

}  // namespace quorate::sim
