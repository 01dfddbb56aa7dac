// Phrases with which a liveness violation states the start of its time limit.
#pragma once

#include <string>
#include <string_view>

#include "sim/harness/check/evidence.h"

namespace quorate::sim {

struct DeadlineWords {
  std::string_view with_faults;
  std::string_view without_faults;

  std::string in(const Evidence& run) const {
    return std::string(run.faults_from == Time::never() ? without_faults : with_faults);
  }
};

inline constexpr DeadlineWords kAfterFaults{"after the last fault", "in a run without faults"};
inline constexpr DeadlineWords kAfterFaultsAndRequests{"after the last fault and the last request",
                                                       "after the last request of the run"};

// Returns `sentence` as it would be worded in a run with faults. Failures are grouped by that form,
// so that a failure stays in its group when shrinking removes its last fault.
inline std::string as_with_faults(std::string sentence) {
  for (const DeadlineWords& words : {kAfterFaults, kAfterFaultsAndRequests})
    if (const std::size_t at = sentence.find(words.without_faults); at != std::string::npos)
      sentence.replace(at, words.without_faults.size(), words.with_faults);
  return sentence;
}

}  // namespace quorate::sim
