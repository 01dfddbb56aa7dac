// The scenario that a word of a command line means: a file, a kept failure, or a name that the kind
// of node knows.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/harness/run/node_kind.h"

namespace quorate::sim {

// The `file` of the result is the word. A kept failure stands for its shrunk scenario or, until
// it has one, for its original run. Throws ScenarioError, with names that are like the word.
Scenario find_scenario(const NodeKind& kind, const std::string& word);

// Like find_scenario(), but does not call NodeKind::fit().
Scenario unfitted_scenario(const NodeKind& kind, const std::string& word);

// Replaces each word that names a folder by the folder's *.json files, in alphabetical order, but
// for the system file. Subfolders are not searched. Throws ScenarioError for a folder without any.
std::vector<std::string> with_folders_expanded(const NodeKind& kind,
                                               const std::vector<std::string>& words);

// Returns the scenarios that a sweep runs if the user names none.
std::vector<Scenario> default_scenarios(const NodeKind& kind);

// The same scenario with another seed as its own.
Scenario with_seed(Scenario scenario, std::uint64_t seed);

// The file to which reports link for that word. Empty if there is none.
std::string scenario_path(const NodeKind& kind, const std::string& word);

struct FailureFile;

// Returns the scenario with the disk and the network that were the default when `kept` was written.
Scenario with_hardware_of(const FailureFile& kept, Scenario scenario);

}  // namespace quorate::sim
