#include "sim/linux/calls/python_folder.h"

#include <sys/stat.h>

#include <algorithm>
#include <climits>
#include <sstream>

namespace quorate::sim::program {

namespace {

// In doubt it can. `budget` is the number of files in subfolders that may still be looked at.
bool can_be_imported(std::string_view name, const InstalledFile& file, std::size_t& budget,
                     int depth = 0) {
  constexpr int kDeepest = 3;
  if (S_ISREG(file.mode) || name.contains('.')) return has_suffix_of_module(name);
  if (name == "__pycache__") return false;
  return !S_ISDIR(file.mode) || depth == kDeepest ||
         std::ranges::any_of(file.names(budget), [&](std::string_view inner) {
           const InstalledFile* const entry = file.find(inner);
           return entry != nullptr &&
                  (--budget == 0 || can_be_imported(inner, *entry, budget, depth + 1));
         });
}

// Returns whether the folder is the first in which this Python process looks for modules.
bool is_folder_of_script(const Call& call, FileRef folder) {
  const bool is_in_project = !call.disk.project_folder.empty();
  std::istringstream words(call.process.command_line);
  words.ignore(PATH_MAX, '\0');
  for (std::string word; std::getline(words, word, '\0');) try {
      if (!is_in_project && !word.starts_with('/')) continue;
      if (word == "-m" || word == "-c") return folder == call.process.directory;
      const Found script = find_path(call.disk, {call.process.directory}, word, true);
      if (script.directory == folder && script.file.installed != nullptr &&
          S_ISREG(script.file.installed->mode))
        return true;
    } catch (const CallFails&) {  // the word is not a path
    }
  return false;
}

}  // namespace

bool is_python(const Process& process) {
  return process.program.find("/python", process.program.rfind('/')) != std::string::npos;
}

bool has_suffix_of_module(std::string_view name) {
  return name.ends_with(".py") || name.ends_with(".pyc") || name.ends_with(".so");
}

void hide_unrelated_files(const Call& call, const DiskFile& folder, Listing& all) {
  constexpr std::size_t kMostFilesPerFolder = 500;  // a project may have 100,000 files
  Process& process = call.process;
  if (process.has_listed_its_folder || !folder.has_absolute_name || !is_python(process) ||
      !is_folder_of_script(call, folder.file))
    return;
  process.has_listed_its_folder = true;
  std::erase_if(all, [](const Listing::value_type& entry) {
    std::size_t budget = kMostFilesPerFolder;
    return entry.second.installed != nullptr &&
           !can_be_imported(entry.first, *entry.second.installed, budget);
  });
}

}  // namespace quorate::sim::program
