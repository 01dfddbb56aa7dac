// The build id of a program or library, by which a report says which version it has tested.
#pragma once

#include <string>

#include "sim/program/kernel/installed_files.h"

namespace quorate::sim::program {

// In hexadecimal, as `readelf -n` shows it. Of a file that has none: a digest of its bytes.
std::string build_id_of(const InstalledFile& file);

}  // namespace quorate::sim::program
