// Caches the results of preparatory runs, such as the call sites, so that a replay can skip them.
//
// An answer is used only if those runs would give it again: with the same build of quorate, the
// same system, and no change to any file that the programs had looked at or looked for. So the
// cache saves time and never changes a result. If it is damaged or not writable, it is ignored.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "reports/model/system_id.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// One entry of the cache.
class PreflightCache {
 public:
  // `question` must contain everything else that the answer depends on.
  PreflightCache(const System& system, const reports::SystemId& id, const std::string& question);

  std::optional<std::string> load() const;
  // Requires that this invocation of quorate made the runs that produced `answer`.
  void store(const std::string& answer) const;

 private:
  std::uint64_t checksum_of(std::string_view bytes) const;

  std::uint64_t key_ = 0;
  std::filesystem::path file_;  // empty: nothing is cached for this system
};

}  // namespace quorate::sim::program
