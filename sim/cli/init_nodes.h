// Turns the commands that `init` is given into values of the key `run`. Each function throws
// BadInput or ScenarioError. `folder` is the folder of the system file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace quorate::cli {

// Returns the line for a command that would be started in the folder `from`. Relative paths of
// files are rewritten so that they start at `folder`.
std::string run_line(std::vector<std::string> words, const std::filesystem::path& folder,
                     const std::filesystem::path& from = ".");

// Returns the lines for commands that are pasted from a README. Each may have a prompt, several
// lines, nohup, redirected output or a final &.
std::vector<std::string> pasted_run_lines(const std::vector<std::string>& commands,
                                          const std::filesystem::path& folder);

bool is_procfile(const std::filesystem::path& file);
// Returns one line for each process.
std::vector<std::string> procfile_run_lines(const std::string& file,
                                            const std::filesystem::path& folder);

}  // namespace quorate::cli
