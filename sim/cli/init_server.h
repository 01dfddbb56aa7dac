// `quorate init` for servers: it tries them out in the simulator, and writes their system file.
// Each function prints what it has found, and returns the exit code.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace quorate::cli {

// Returns the real path of the folder that contains `file`, which need not exist yet.
std::filesystem::path folder_around(const std::string& file);
// Returns whether anything exists at `path`, even a broken link.
bool is_taken(const std::filesystem::path& path);

// Writes `file` for one command that all nodes run. If `nodes` is 0, the command's placeholders
// decide how many nodes there are.
int init_from_command(const std::string& run, std::int64_t nodes, const std::string& file);
// Writes `file` for nodes that each have their own command.
int init_from_nodes(const std::vector<std::string>& runs, const std::string& file);
// Updates the measured keys of an existing file.
int measure_system(const std::string& file);

}  // namespace quorate::cli
