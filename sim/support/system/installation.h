// The folders of quorate's installation.
//
// A package or a moved prefix is not where the build was configured to be. So the folders beside
// the running program come first, and the configured ones are only for a program that has none.
#pragma once

#include <string>

namespace quorate::sim {

// Returns the folder of the scenarios. The program of a build folder has those of its source tree,
// unless `only_installed` is set.
std::string scenario_folder(bool only_installed = false);

// Returns the folder of the manual. It need not exist, since container images often omit it.
std::string manual_folder();

}  // namespace quorate::sim
