// What the tests of processes share.
#pragma once

#include <string>
#include <string_view>

#include "sim/run/workers.h"

namespace quorate::sim {

inline bool says(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

// A single job in a process of its own. Interrupted: nothing.
inline std::optional<Played> play_one(const std::function<std::string()>& play,
                                      const WorkerSettings& settings = {}) {
  std::optional<Played> outcome;
  const auto take = [&outcome](Played&& played) { return outcome = std::move(played), false; };
  play_all(
      0, 0, [&play](std::uint64_t) { return play(); }, take, settings);
  return outcome;
}

}  // namespace quorate::sim
