// The name of the file system that a folder is on.
#pragma once

#include <string>

namespace quorate::cli {

// Returns a name such as "ext4", or an empty string if the file system is unknown.
std::string file_system_of(const std::string& folder);

}  // namespace quorate::cli
