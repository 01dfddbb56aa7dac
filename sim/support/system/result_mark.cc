#include "sim/support/system/result_mark.h"

#include <sys/xattr.h>

#include <filesystem>
#include <vector>

namespace quorate::sim {

namespace {

constexpr const char* kResultAttribute = "user.quorate.result";

}  // namespace

void mark_as_result(const std::string& path) {
  ::setxattr(path.c_str(), kResultAttribute, "", 0, 0);
}

void unmark_as_result(const std::string& path) { ::removexattr(path.c_str(), kResultAttribute); }

void mark_tree_as_result(const std::string& folder) {
  mark_as_result(folder);
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error), end; entry != end;
       entry.increment(error))
    if (!entry->is_symlink(error)) mark_as_result(entry->path());
}

bool create_result_folder(const std::string& path, std::error_code& error) {
  std::vector<std::filesystem::path> missing;
  for (std::filesystem::path one = std::filesystem::absolute(path, error);
       one.has_relative_path() && !std::filesystem::exists(one, error); one = one.parent_path())
    missing.push_back(one);
  if (!std::filesystem::create_directories(path, error)) return false;
  for (const std::filesystem::path& one : missing) mark_as_result(one);
  return true;
}

// A .partial file is being written just now, and may not be marked yet.
bool has_only_results(const std::string& path) {
  if (!is_marked_as_result(path)) return false;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(path, error), end; entry != end;
       entry.increment(error))
    if (!entry->is_directory(error) && entry->path().extension() != ".partial" &&
        !is_marked_as_result(entry->path()))
      return false;
  return true;
}

bool is_marked_as_result(const std::string& path) {
  return ::lgetxattr(path.c_str(), kResultAttribute, nullptr, 0) >= 0;
}

}  // namespace quorate::sim
