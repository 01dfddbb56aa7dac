#include "sim/suite/project_disk.h"

#include <elf.h>
#include <sys/stat.h>

#include <sstream>

#include "sim/linux/host/host_files.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/program/system/date.h"
#include "sim/suite/lone_machine.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

// clang-format off
constexpr const char* kProjectMarks[] = {
    ".git", ".hg", "go.mod", "go.work", "Cargo.toml", "CMakeLists.txt", "meson.build", "Makefile",
    "pyproject.toml", "setup.py", "pytest.ini", "package.json", "pom.xml"};
// clang-format on

// Not /tmp itself, for example, which many programs share.
bool may_show(const fs::path& folder) {
  return std::distance(folder.begin(), folder.end()) > 2 &&
         std::ranges::count(reading::Words{"proc", "sys", "dev"},
                            std::next(folder.begin())->string()) == 0;
}

}  // namespace

fs::path project_of(const fs::path& folder, const fs::path& below) {
  fs::path project = folder;
  for (fs::path above = folder; above != "/" && above != "/tmp" && above != below;
       above = above.parent_path())
    for (const char* const mark : kProjectMarks)
      if (host::exists(above / mark)) project = above;
  return project;
}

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
  const std::string& folder = given.folder;
  const TextsByName& variables = given.variables;
  std::vector<std::string> folders{project_of(folder)};
  if (given.declared) folders.push_back(given.declared->project);
  for (const auto& [name, value] : variables) {  // such as a PYTHONPATH below /tmp
    std::istringstream paths(name == "TMPDIR" || name == "XDG_RUNTIME_DIR" ? "" : value);
    for (std::string path; std::getline(paths, path, ':');)
      if (path.starts_with('/') && host::is_folder(path) && may_show(host::resolved(path)))
        folders.push_back(host::resolved(path));
  }
  std::ranges::sort(folders);  // a folder must show before those within it
  FileSystem made = lone_disk(command, folder, folders);
  for (const char* const name : {"TMPDIR", "XDG_RUNTIME_DIR", "HOME"})
    if (variables.contains(name) && variables.at(name).starts_with('/'))
      make_private(made, host::resolved(variables.at(name)));
  make_private(made, project_of(folder));
  if (given.declared) make_private(made, given.declared->project);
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
