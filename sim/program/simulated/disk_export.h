// A copy of a node's /data in a real folder, for --files.
#pragma once

#include <filesystem>

#include "sim/program/kernel/file_system.h"

namespace quorate::sim::program {

// Replaces `to`. Keeps holes, links and permissions. Throws CannotRun.
void export_data(FileSystem disk, const std::filesystem::path& to);

}  // namespace quorate::sim::program
