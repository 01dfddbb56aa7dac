// The user's project, as the machines of a system see it. Each machine has a private, writable view
// of the host's files, at their real paths.
#pragma once

#include <array>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace quorate::sim::program {

// All paths are absolute, and have no symbolic links among their folders.
struct Project {
  std::string folder;                 // where every command starts
  std::set<std::string> hidden = {};  // the files and folders that no machine sees
  // For real machines: the existing files and folders that the simulated ones have changed.
  std::vector<std::string> changed = {};
};

// The names that mark the top of a project.
inline constexpr std::array kProjectMarks{
    ".git",           ".hg",          "go.mod",   "go.work",        "Cargo.toml",
    "CMakeLists.txt", "meson.build",  "Makefile", "pyproject.toml", "setup.py",
    "pytest.ini",     "package.json", "pom.xml"};

// Returns the outermost ancestor of `folder` that has one of kProjectMarks, or else `folder`
// itself. The search stops before it reaches `below`.
std::filesystem::path project_of(const std::filesystem::path& folder,
                                 const std::filesystem::path& below = "/");

// Adds the folders that a variable such as PYTHONPATH lists, so that machines see them even below
// /tmp. Leaves out top-level folders, which many programs share.
void add_listed_folders(const std::string& list, std::vector<std::string>& to);

// Returns the host's files that match an absolute path with a shell's wildcards.
std::set<std::string> files_matching(const std::filesystem::path& pattern);

// Returns `text` with each path below `folder` made relative to it. `folder` may be empty.
std::string with_relative_paths(std::string text, const std::string& folder);

}  // namespace quorate::sim::program
