// Turns the commands that `init` is given into values of the key `run`. Each function throws
// BadInput or ScenarioError. `folder` is that of the system file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace quorate::cli {

// For a command that would be started in the folder `from`.
std::string run_line(std::vector<std::string> words, const std::filesystem::path& folder,
                     const std::filesystem::path& from = ".");

// For commands as a README has them, perhaps with a prompt, several lines or a final &.
std::vector<std::string> pasted_run_lines(const std::vector<std::string>& commands,
                                          const std::filesystem::path& folder);

bool is_procfile(const std::filesystem::path& file);
// Returns one line for each process.
std::vector<std::string> procfile_run_lines(const std::string& file,
                                            const std::filesystem::path& folder);

}  // namespace quorate::cli
