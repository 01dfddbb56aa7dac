#include "sim/support/system/private_files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <sstream>

#include "sim/support/system/tool.h"

namespace quorate::sim {
namespace {

bool is_below_gitignore(std::filesystem::path folder) {
  for (; folder.has_relative_path(); folder = folder.parent_path())
    if (::access((folder / ".gitignore").c_str(), F_OK) == 0) return true;
  return false;
}

}  // namespace

std::set<std::string> ignored_files_among(const std::vector<std::string>& paths,
                                          const std::string& folder) {
  std::set<std::string> found;
  std::string within;
  for (const std::string& path : paths)
    if (path.starts_with(folder + '/')) within += path + '\0';
  const ToolResult git = run_tool(
      {"git", "-C", folder, "check-ignore", "--no-index", "-z", "--stdin"}, {.input = within});
  const bool has_failed = git.start_error != 0 || (!git.has_succeeded && !git.errors.empty());
  std::istringstream ignored(has_failed && is_below_gitignore(folder) ? within : git.output);
  for (std::string path; std::getline(ignored, path, '\0');) found.insert(path);
  return found;
}

std::optional<std::set<std::string>> public_files_around(
    const std::string& folder, const std::vector<std::string>& extensions) {
  const ToolResult found = run_tool({"git", "-C", folder, "rev-parse", "--show-toplevel"});
  if (!found.has_succeeded || found.output.empty()) return {};
  const std::string top = found.output.substr(0, found.output.size() - 1);
  std::set<std::string> files;
  for (const char* const which : {"--others", "--recurse-submodules"}) {
    std::vector<std::string> words{"git", "-C", top, "ls-files", "-z", "--exclude-standard", which};
    for (const std::string& extension : extensions) words.push_back(":(icase)*" + extension);
    std::istringstream names(run_tool(words).output);
    for (std::string name; std::getline(names, name, '\0');) {
      const std::filesystem::path file = std::filesystem::path(top) / name;
      if (std::error_code none; is_regular_file(symlink_status(file, none))) files.insert(file);
    }
  }
  // A file that was added by force is listed, too.
  for (const std::string& file : ignored_files_among({files.begin(), files.end()}, top))
    files.erase(file);
  return files;
}

std::set<std::string> private_files_among(const std::vector<std::string>& paths,
                                          const std::string& folder) {
  std::set<std::string> found = ignored_files_among(paths, folder);
  for (const std::string& path : paths)
    if (struct stat status{};
        ::stat(path.c_str(), &status) == 0 && (status.st_mode & (S_IRGRP | S_IROTH)) == 0)
      found.insert(path);
  return found;
}

}  // namespace quorate::sim
