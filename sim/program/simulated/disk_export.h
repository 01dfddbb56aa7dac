// A copy of a machine's files in a real folder, for --files.
#pragma once

#include <filesystem>

#include "sim/linux/kernel/file_system.h"

namespace quorate::sim::program {

// Copies the files of `disk` into the folder `to`, which it replaces. Keeps holes, links and
// permissions. Throws CannotRun.
void export_data(FileSystem disk, const std::filesystem::path& to);
// Like export_data(), but only for the files that were created or copied on write since
// FileSystem::end() returned `first`. Each keeps its full path below `to`.
void export_changes(FileSystem disk, InodeId first, const std::filesystem::path& to);

}  // namespace quorate::sim::program
