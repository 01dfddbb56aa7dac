// Reads the files that the keys `env_file` and `secrets` name, into System::secrets.
//
// `keys` is the whole system file, and `folder` is where that is.
#pragma once

#include <filesystem>

#include "sim/program/system/role_reader.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Returns the file's variables.
TextsByName read_env_file(const Given& keys, const std::filesystem::path& folder, System& to);
void read_secrets(const Given& keys, const std::filesystem::path& folder, System& to);

}  // namespace quorate::sim::program
