#include "sim/harness/explain/repository_path.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <utility>
#include <vector>

#include "sim/support/system/tool.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

namespace {

// From the folder itself up to the root.
std::vector<std::filesystem::path> folders_around(std::filesystem::path folder) {
  std::vector<std::filesystem::path> folders{folder};
  while (folder.has_relative_path()) folders.push_back(folder = folder.parent_path());
  return folders;
}

std::optional<std::filesystem::path> repository_around(const std::filesystem::path& folder) {
  std::error_code none;
  for (const std::filesystem::path& root : folders_around(folder))
    if (std::filesystem::exists(root / ".git", none)) return root;
  return {};
}

// Java and `go test` print a file without its folder.
std::optional<std::string> only_tracked_file(const std::string& name) {
  if (!name.contains('.') || name.find_first_of("/*?[\\") != name.npos) return {};
  const std::string paths =
      run_tool({"git", "ls-files", "-z", "--full-name", ":(top)*/" + name}).output;
  if (paths.empty() || paths.find('\0') + 1 != paths.size()) return {};
  return paths.substr(0, paths.size() - 1);
}

// Returns `file` without the name of the Go module in `folder`, which -trimpath puts before it.
std::string within_module(const std::filesystem::path& folder, const std::string& file) {
  std::ifstream declarations(folder / "go.mod");
  for (std::string line; std::getline(declarations, line);)
    if (const std::string name = between(line, "module ", "//") + '/';
        line.starts_with("module ") && file.starts_with(name))
      return file.substr(name.size());
  return file;
}

std::optional<std::string> find_in_repository(const std::string& file,
                                              const std::filesystem::path& here) {
  std::error_code none;
  const std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe", none);
  for (const std::filesystem::path& start : {here, program.parent_path()}) {
    for (const std::filesystem::path& folder : folders_around(start)) {
      std::filesystem::path found = std::filesystem::canonical(folder / file, none);
      if (found.empty())
        found = std::filesystem::canonical(folder / within_module(folder, file), none);
      if (!std::filesystem::is_regular_file(found, none)) continue;
      const std::filesystem::path root =
          repository_around(here).value_or(repository_around(found.parent_path()).value_or(here));
      const std::filesystem::path path = found.lexically_relative(root);
      if (!path.empty() && *path.begin() != "..") return path.string();
    }
  }
  return only_tracked_file(file);
}

}  // namespace

// Each failing run asks, and an answer may take a call of git.
std::optional<std::string> repository_path(const std::string& file) {
  static std::map<std::pair<std::string, std::string>, std::optional<std::string>> answers;
  std::error_code none;
  const std::filesystem::path here = std::filesystem::current_path(none);
  const auto [answer, is_new] = answers.try_emplace({here.string(), file});
  if (is_new) answer->second = find_in_repository(file, here);
  return answer->second;
}

std::string project_path(const std::string& path) {
  const std::string normal = std::filesystem::path(path).lexically_normal().string();
  std::error_code error;
  const std::string folder = (std::filesystem::current_path(error) / "").string();
  return !error && normal.starts_with(folder) ? normal.substr(folder.size()) : normal;
}

std::string plain_path(const std::string& path) {
  std::error_code error;
  const std::string inner = project_path(std::filesystem::absolute(path, error).string());
  return error || inner.starts_with('/') ? project_path(path) : inner;
}

std::optional<reports::SourceLine> source_in_repository(const NodeKind& kind) {
  std::optional<reports::SourceLine> source = kind.source();
  if (source) source->file = repository_path(source->file).value_or(source->file);
  return source;
}

}  // namespace quorate::sim
