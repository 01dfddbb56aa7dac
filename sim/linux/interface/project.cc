#include "sim/linux/interface/project.h"

#include <fnmatch.h>

#include <sstream>
#include <utility>

#include "sim/linux/host/host_files.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace fs = std::filesystem;

fs::path project_of(const fs::path& folder, const fs::path& below) {
  fs::path project = folder;
  for (fs::path above = folder; above != "/" && above != "/tmp" && above != below;
       above = above.parent_path())
    for (const char* const mark : kProjectMarks)
      if (host::exists(above / mark)) project = above;
  return project;
}

void add_listed_folders(const std::string& list, std::vector<std::string>& to) {
  std::istringstream paths(list);
  for (std::string path; std::getline(paths, path, ':');) {
    if (!path.starts_with('/') || !host::is_folder(path)) continue;
    const std::string folder = host::resolved(path);
    if (folder.rfind('/') > 0 && !starts_with_any(folder, {"/proc/", "/sys/", "/dev/"}))
      to.push_back(folder);
  }
}

std::set<std::string> files_matching(const fs::path& pattern) {
  std::set<std::string> found{"/"};
  for (const fs::path& part : pattern.lexically_normal().relative_path()) {
    if (part.empty()) continue;  // after a final slash
    for (const std::string& above : std::exchange(found, {})) {
      const fs::path folder = host::resolved(above);
      if (host::status_of(folder / part)) {
        found.insert(folder / part);
        continue;
      }
      for (const std::string& name : host::names_in(folder == "/" ? "" : folder))
        if (::fnmatch(part.c_str(), name.c_str(), 0) == 0 && host::status_of(folder / name))
          found.insert(folder / name);
    }
  }
  return found;
}

std::string with_relative_paths(std::string text, const std::string& folder) {
  if (folder.empty()) return text;
  const std::string prefix = folder + '/';
  for (std::size_t at = 0; (at = text.find(prefix, at)) != text.npos; ++at)
    if (at == 0 || text[at - 1] == ' ') text.erase(at, prefix.size());
  return text;
}

}  // namespace quorate::sim::program
