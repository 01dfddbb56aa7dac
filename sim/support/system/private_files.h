// Tells which of a user's files are not meant for others.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace quorate::sim {

// Returns those of the absolute `paths` that are within `folder` and ignored by git. If git fails
// although there is a .gitignore, it returns all within `folder`.
std::set<std::string> ignored_files_among(const std::vector<std::string>& paths,
                                          const std::string& folder);

// Returns the absolute paths of the regular files in the repository of `folder` that git does not
// ignore, and whose names end in one of `extensions`. Returns nullopt if there is no repository.
std::optional<std::set<std::string>> public_files_around(
    const std::string& folder, const std::vector<std::string>& extensions);

// Returns the ignored files, and those that only their owner may read.
std::set<std::string> private_files_among(const std::vector<std::string>& paths,
                                          const std::string& folder);

}  // namespace quorate::sim
