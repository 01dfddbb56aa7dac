// Resolves a command-line argument (`word`) to a scenario. The argument names a scenario file, a
// failure file, or one of NodeKind::scenarios().
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

// Returns the scenario, with `file` set to `word`. A failure file yields its shrunk scenario or, if
// it has none yet, its original run. Throws ScenarioError, which suggests similar names.
Scenario find_scenario(const NodeKind& kind, const std::string& word);

// Like find_scenario(), but does not call NodeKind::fit().
Scenario unfitted_scenario(const NodeKind& kind, const std::string& word);

// Replaces each folder in `words` by its *.json files, in alphabetical order, skipping the system
// file. Subfolders are not searched. Throws ScenarioError if a folder has no such files.
std::vector<std::string> with_folders_expanded(const NodeKind& kind,
                                               const std::vector<std::string>& words);

// Returns the scenarios that a sweep runs if the user names none.
std::vector<Scenario> default_scenarios(const NodeKind& kind);
std::vector<Scenario> unfitted_default_scenarios(const NodeKind& kind);

// Returns `scenario` with its seed set to `seed`.
Scenario with_seed(Scenario scenario, std::uint64_t seed);

// Returns the file to which reports link for each of `scenarios`, or "" if there is none.
std::vector<std::string> scenario_paths(const NodeKind& kind,
                                        const std::vector<Scenario>& scenarios);

}  // namespace quorate::sim
