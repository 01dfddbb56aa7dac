// Is there any way to break it? Every fault at every moment of one run, and not a sample of them.
//
// A sweep draws schedules, an exploration leaves none out: the scenario is played once, then once
// more for each fault at each opening of it (openings.h), then for each two of them, and so on, as
// far as asked. So what it finds first breaks with the fewest faults; and where it finds nothing,
// that is a proof within its bounds: this workload, these times of messages and syncs, these
// faults. The model is how file systems are tested at every crash point of short workloads
// (bounded black-box crash testing: Mohan et al., OSDI 2018).
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/protocol/rules.h"
#include "sim/check/verdict.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

struct Looked;

struct ExploreOptions {
  int faults = 1;  // so many at most, beside those of the scenario itself
  std::vector<FaultKind> kinds;
  int jobs = 1;
  std::string mistake;  // what `rules` has wrong, for the words alone
  // For nodes that are played in another process: a run's violation, and look_for_openings().
  std::function<std::optional<Violated>(const Scenario&)> play = {};
  std::function<Looked(const Scenario&, Time from)> look = {};
  // Once it is true, what was played so far is the result.
  const std::atomic<bool>* interrupted = nullptr;
  // Called by one thread now and then: so many runs so far, and at so many of the openings for a
  // first of `faults` faults.
  std::function<void(std::uint64_t runs, int faults, std::size_t tried, std::size_t openings)>
      progress;
};

struct Explored {
  std::uint64_t openings = 0;       // of the scenario as it is
  std::vector<std::uint64_t> runs;  // with no fault more, with one, with two, ...
  bool is_whole = false;            // of the last of them none was left out, unless one broke
  // The first that breaks a check, with its own seed and all its faults written down. It expects
  // nothing.
  struct Broken {
    Scenario scenario;
    Violated violated;
  };
  std::optional<Broken> broken;
};

// The same arguments give the same result, whatever `jobs` is; but for how many runs were under way
// when something broke.
Explored explore(const Scenario& scenario, std::uint64_t seed, const Rules& rules,
                 const ExploreOptions& options);

}  // namespace quorate::sim
