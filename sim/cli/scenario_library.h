// The scenarios that come with quorate: each is played by its name, from any folder.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/spec/scenario.h"

namespace quorate::cli {

// Where their files are: in share/quorate/scenarios beside the folder of the executable, wherever
// that was installed; or in the source tree that it was built from; or in the data folder that the
// build was configured with. Throws BadInput where there is none.
const std::filesystem::path& scenario_folder();

// In alphabetical order. `five_records` is the file five_records.json of that folder.
std::vector<std::string> scenario_names();

// All of them; none where their folder is missing. Throws ScenarioError.
std::vector<sim::Scenario> read_library();

// The scenario that a command line means by this word: that file or, where there is none, the one
// of that name, whose `file` is the name. A kept failure stands for its shrunk scenario. Throws
// ScenarioError, with names that are like it.
sim::Scenario read_scenario(const std::string& word);
// The file that it is read from.
std::string scenario_path(const std::string& word);

}  // namespace quorate::cli
