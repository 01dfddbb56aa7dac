// The check always_repeats: makes a run again in another process, and says where the two diverge.
//
// Two runs are the same if their digests are. What nodes print or note may differ.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/harness/run/node_kind.h"
#include "sim/harness/run/run_result.h"

namespace quorate::sim {

struct RepeatOptions {
  // Executes the program again if possible (second_run.h), which takes a few milliseconds. With
  // warm workers, a different worker makes the second run.
  bool is_thorough = true;
  // The number of repetitions, up to 4. Two memory layouts may give the same run by chance.
  int times = 1;
  bool goes_on = false;  // as in the RunOptions of the first run
};

// Repeats the run whose result is `first`, and returns a violation if the two differ. If the second
// run can't be made, sets `first.open_check`.
std::optional<Violated> check_repeats(const NodeKind& kind, const Scenario& scenario,
                                      std::uint64_t seed, RunResult& first,
                                      const RepeatOptions& options);

}  // namespace quorate::sim
