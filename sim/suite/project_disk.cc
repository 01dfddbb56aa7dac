#include "sim/suite/project_disk.h"

#include <elf.h>
#include <sys/stat.h>

#include "sim/linux/host/host_files.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/program/system/date.h"
#include "sim/suite/lone_machine.h"

namespace quorate::sim::program {

namespace fs = std::filesystem;

std::optional<std::string> file_of_tests(const Invocation& given) {
  const fs::path folder = given.folder, project = project_of(folder);
  std::vector<std::string> scripts;
  for (const std::string& word : given.words)
    if (!word.starts_with('/') && host::is_file(folder / word) &&
        host::contents_of(folder / word, SELFMAG) != ELFMAG)
      scripts.push_back(word);
  if (scripts.size() == 1) return scripts.front();
  for (fs::path above = folder;; above = above.parent_path()) {
    for (const char* const mark : kProjectMarks)
      if (*mark != '.' && host::is_file(above / mark))
        return (above / mark).lexically_relative(folder).string();
    if (above == project) return {};
  }
}

FileSystem project_disk(const Invocation& given, const SystemCommand& command) {
  const TextsByName& variables = given.variables;
  std::vector<std::string> folders;
  if (given.declared) folders.push_back(given.declared->project);
  for (const auto& [name, value] : variables)
    if (name != "TMPDIR" && name != "XDG_RUNTIME_DIR") add_listed_folders(value, folders);
  FileSystem made = lone_disk(command, given.folder, folders);
  for (const char* const name : {"TMPDIR", "XDG_RUNTIME_DIR", "HOME"})
    if (variables.contains(name) && variables.at(name).starts_with('/'))
      make_folder(made, host::resolved(variables.at(name)).string());
  made.users_folders = {project_of(given.folder), "/var/tmp", "/run/lock"};
  if (given.declared) made.users_folders.push_back(given.declared->project);
  for (const auto& [name, value] : variables)  // such as HOME, CARGO_HOME or GOCACHE
    if (name != "PATH" && value.starts_with('/') && value != "/")
      made.users_folders.push_back(host::resolved(value));
  return made;
}

// Hidden files and reports do not count, or `git status` and each sweep would change the date.
std::string date_after_files_in(const fs::path& project, std::time_t now) {
  constexpr std::time_t kDay = 86'400;
  constexpr int kMostFiles = 200'000;  // about a second; a larger project counts as changed today
  const std::set<fs::path> of_reports{".json", ".xml", ".html", ".sarif", ".pack", ".log", ".txt"};
  const std::time_t today = now / kDay * kDay;
  std::time_t newest = 0;
  int count = 0;
  std::error_code error;
  for (fs::recursive_directory_iterator
           entry(project, fs::directory_options::skip_permission_denied, error),
       end;
       entry != end && newest < today; entry.increment(error)) {
    const fs::path& path = entry->path();
    struct stat status {};
    if (++count > kMostFiles)
      newest = today;
    else if (path.filename().string().starts_with('.'))
      entry.disable_recursion_pending();
    else if (::lstat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) &&
             !of_reports.contains(path.extension()))
      newest = std::max(newest, status.st_mtim.tv_sec);
  }
  return date_at(std::max(std::min(newest, today) + kDay, MachineSettings().epoch_seconds));
}

}  // namespace quorate::sim::program
