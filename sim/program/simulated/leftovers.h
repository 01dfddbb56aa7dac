// The host's files that the machines of a project have changed in their own views.
#pragma once

#include <string>
#include <vector>

#include "sim/program/simulated/testbed.h"

namespace quorate::sim::program {

// Returns the sorted paths of all such files and folders.
std::vector<std::string> changed_host_paths(const Kernel& kernel);

// Returns a sentence that names the files which nodes have changed since their set-up, as these may
// be the data of a run outside quorate. Empty if there are none.
std::string words_on_leftovers(const Testbed& bed, const Kernel& kernel);

}  // namespace quorate::sim::program
