// The waivers of a sweep: checks that were not required in some of its passed runs, because the
// faults of those runs went beyond what the system guarantees.
//
// A waiver is not a warning, since the user has nothing to correct. It never changes a verdict.
//
// To add a waiver: where a check does not apply because of a run's faults, call Verdict::waive().
// Replays and sweeps then report it under `not checked`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/model/sweep_result.h"

namespace quorate::reports {

struct Waiver {
  struct Reason {
    std::string text;  // a clause, such as "several nodes were corrupted at once"
    std::uint64_t runs = 0;
    std::string command = {};  // replays one of these runs
  };

  std::string subject;  // what was not checked, such as "recovery"
  std::uint64_t runs = 0;
  std::vector<Reason> reasons = {};  // the most frequent first; never empty

  // Returns "recovery in 33 runs, most often because several nodes were corrupted at once".
  std::string sentence() const;
};

// Returns the waivers in the order of their subjects.
std::vector<Waiver> waivers_of(const SweepResult& sweep);

// Returns the key of an Observation::Kind::waiver in SweptScenario::waived.
inline std::string waiver_key(const Observation& waiver) {
  return waiver.text + ": " + waiver.reason;
}

}  // namespace quorate::reports
