// The result of replaying a kept failure, or a shrunk name, whose seed now gives a different run.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::reports {

struct OtherRun {
  enum class Outcome : std::uint8_t { fails, fails_nearby, passes };

  Outcome outcome = Outcome::passes;
  std::vector<std::string> other_builds;  // the files whose build ids have changed
  std::string other_version;       // the version that saved the failure; empty if it is this one
  std::uint64_t similar_runs = 0;  // how many similar runs were searched for the failure
};

// Returns one line, without a line feed.
std::string other_run_text(const OtherRun& run);

}  // namespace quorate::reports
