// The scenarios, the seed and the mistake that a command line names.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/protocol/rules.h"
#include "sim/spec/scenario.h"

namespace quorate::cli {

// A mistake of elected leaders shows nowhere else: throws BadInput where none of these elects one.
// `option` is who asked for it.
void check_it_can_show(const std::string& option, const std::string& mistake,
                       const std::vector<sim::Scenario>& scenarios);
// The command of a run in which a check catches that mistake; empty: none was found.
std::string command_that_shows(const std::string& mistake);
// Reads them all, files or names (scenario_library.h), before anything is run. Throws
// ScenarioError.
std::vector<sim::Scenario> read_scenarios(const std::vector<std::string>& files);

// What a command plays that plays one scenario with one seed; no seed is the scenario's own. Throws
// as the functions here do, and for the mistake before the file is read.
struct OneRun {
  const Rules& rules;
  sim::Scenario scenario;
  std::uint64_t seed = 0;
};
OneRun one_run(const std::string& file, const std::string& seed, const std::string& mistake);

}  // namespace quorate::cli
