#include "sim/suite/project_disk.h"

#include <elf.h>

#include "sim/linux/host/host_files.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/suite/frameworks/framework.h"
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
  made.users_folders = {project_of(given.folder), "/var/tmp", "/run/lock", kExchangeFolder};
  if (given.declared) made.users_folders.push_back(given.declared->project);
  for (const auto& [name, value] : variables)  // such as HOME, CARGO_HOME or GOCACHE
    if (name != "PATH" && value.starts_with('/') && value != "/")
      made.users_folders.push_back(host::resolved(value));
  return made;
}

}  // namespace quorate::sim::program
