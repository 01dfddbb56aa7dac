// Builds sequential histories of text requests, for tests.
#pragma once

#include "sim/harness/workload/history.h"

namespace quorate::sim::workload {

struct TextStep {
  std::string request;  // "final ..." is a final request
  std::string answer;   // or "fail", or "unknown"
};

// Operation n belongs to process n, and is on line n + 1.
inline History history_of_steps(const std::vector<TextStep>& steps) {
  History history;
  for (const auto& [request, answer] : steps) {
    const std::uint64_t n = history.size();
    const bool is_final = request.starts_with("final ");
    const Fate fate = answer == "fail"      ? Fate::failed
                      : answer == "unknown" ? Fate::unknown
                                            : Fate::ok;
    history.push_back({.client = n,
                       .request = request.substr(is_final ? 6 : 0),
                       .answer = fate == Fate::ok ? answer : "",
                       .fate = fate,
                       .is_final = is_final,
                       .began = 2 * n,
                       .ended = 2 * n + 1,
                       .line = n + 1});
  }
  return history;
}

}  // namespace quorate::sim::workload
