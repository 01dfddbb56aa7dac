// What a sweep needs from the nodes that it tests. The rest of this folder does not know whose they
// are: sim/cli implements this for quorate's own, sim/guest for a user's replicas.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "reports/sweep_result.h"
#include "sim/search/run_summary.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

class Subject {
 public:
  // What the runs of one call of play() have covered; see reports::SweepResult.
  struct Covered {
    int jobs = 1;  // that were really at work
    std::vector<reports::Probe> probes = {};
    std::vector<std::string> not_looked_at = {};
    std::vector<reports::RequestCount> requests = {};
  };

  virtual ~Subject() = default;

  // Results are merged only if they agree in these two.
  virtual std::string program() const = 0;
  virtual std::string mistake() const { return {}; }

  // The scenario that a word of a command line means, and one from its text. Both throw
  // ScenarioError.
  virtual Scenario read(const std::string& name) const = 0;
  virtual Scenario parse(std::string_view text, const std::string& name) const = 0;
  // The file to which reports link for this scenario.
  virtual std::string path_of(const Scenario& scenario) const = 0;

  // The probes that these scenarios should reach. Sorted, if runs may name further ones.
  virtual std::vector<std::string> probes_of(const std::vector<Scenario>&) const { return {}; }

  // Plays `jobs` runs at a time. Calls `take` on this thread, in the order of `runs`, until it
  // returns false. Runs that were not taken count for nothing. Requires at least one run.
  virtual Covered play(const std::vector<Scenario>& scenarios, const std::vector<PlannedRun>& runs,
                       int jobs, const TakeRun& take) = 0;

  virtual reports::ReplayResult replay(const Scenario& scenario, std::uint64_t seed) const = 0;

  // The text of a minimal scenario that fails as this run does; empty if there is none.
  virtual std::string shrunk(const Scenario& scenario, std::uint64_t seed) const = 0;
};

}  // namespace quorate::sim
