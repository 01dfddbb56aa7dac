// Plays a list of runs of quorate's own nodes on several threads.
//
// Runs share nothing, so each thread just takes the next one. Results are handed over in the order
// of the list and on the caller's thread: what the caller sees does not depend on the threads.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "core/protocol/rules.h"
#include "sim/check/probes.h"
#include "sim/search/run_summary.h"

namespace quorate::sim {

class RunnerPool {
 public:
  // `wall_us` is this machine's clock; all threads call it.
  RunnerPool(const Rules& rules, std::function<std::int64_t()> wall_us);
  ~RunnerPool();

  // Plays until `take` has had enough, and adds the probes of the runs that it got to `probes`.
  // Returns the number of threads, which is less than `jobs` if the machine has no more to give.
  int play(const std::vector<Scenario>& scenarios, const std::vector<PlannedRun>& runs, int jobs,
           const TakeRun& take, Probes& probes);

 private:
  const Rules& rules_;
  std::function<std::int64_t()> wall_us_;
  std::vector<std::unique_ptr<Runner>> runners_;  // by thread; they keep their storage
};

}  // namespace quorate::sim
