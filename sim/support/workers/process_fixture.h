// What the tests of processes share.
#pragma once

#include <string>
#include <string_view>

#include "sim/support/workers/workers.h"

namespace quorate::sim {

inline bool says(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// Runs a single job in its own process. Returns nothing if it is interrupted.
inline std::optional<JobResult> in_worker(const std::function<std::string()>& play,
                                          const WorkerSettings& settings = {}) {
  std::optional<JobResult> outcome;
  const auto take = [&outcome](JobResult&& played) { return outcome = std::move(played), false; };
  run_in_workers(
      1, [&play](std::uint64_t) { return play(); }, take, settings);
  return outcome;
}

}  // namespace quorate::sim
