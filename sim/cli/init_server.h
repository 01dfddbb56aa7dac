// `quorate init` for servers: it tries them out in the simulator, and writes their system file.
// Each function prints what it has found, and returns the exit code.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace quorate::cli {

// Returns the real folder in which that file is or will be.
std::filesystem::path folder_around(const std::string& file);
// Returns whether anything has that path, even a broken link.
bool is_taken(const std::filesystem::path& path);

// For one command that all nodes run. With 0 `nodes`, its placeholders decide how many there are.
int init_from_command(const std::string& run, std::int64_t nodes, const std::string& file);
// For a command for each node.
int init_from_nodes(const std::vector<std::string>& runs, const std::string& file);
// Updates the measured keys of an existing file.
int measure_system(const std::string& file);

}  // namespace quorate::cli
