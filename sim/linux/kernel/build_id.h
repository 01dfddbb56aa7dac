// The build id of a program or library, by which a report says which version it has tested.
#pragma once

#include <string>

#include "sim/linux/kernel/kernel.h"

namespace quorate::sim::program {

// Returns the id in hexadecimal, as `readelf -n` shows it. If the file has none, returns "digest:"
// and a hash of its bytes.
std::string build_id_of(const InstalledFile& file);

// Returns "ID PATH" for each of `paths`, and for each file of code that a process has mapped.
std::vector<std::string> build_ids_in(const Kernel& kernel, std::set<std::string> paths);

}  // namespace quorate::sim::program
