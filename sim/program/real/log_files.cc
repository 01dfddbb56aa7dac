#include "sim/program/real/log_files.h"

#include <glob.h>
#include <sys/stat.h>

#include <fstream>
#include <span>

namespace quorate::sim::program::real {

LogFiles::LogFiles(std::vector<std::filesystem::path> patterns) : patterns_(std::move(patterns)) {
  for (const File& file : find_files()) progress_[file.inode].offset = file.size;
}

std::vector<LogFiles::File> LogFiles::find_files() const {
  std::vector<File> files;
  for (const std::filesystem::path& pattern : patterns_) {
    glob_t found{};
    ::glob(pattern.c_str(), 0, nullptr, &found);
    for (const char* const path : std::span(found.gl_pathv, found.gl_pathc))
      if (struct stat status{}; ::lstat(path, &status) == 0 && S_ISREG(status.st_mode))
        files.push_back({path, status.st_ino, status.st_size});
    ::globfree(&found);
  }
  return files;
}

std::vector<std::string> LogFiles::take_lines() {
  std::vector<std::string> lines;
  for (const File& file : find_files()) {
    Progress& progress = progress_[file.inode];
    if (file.size < progress.offset) progress = {};
    if (file.size == progress.offset) continue;
    std::string bytes(static_cast<std::size_t>(file.size - progress.offset), '\0');
    std::ifstream in(file.path, std::ios::binary);
    if (!in.seekg(progress.offset).read(bytes.data(), std::ssize(bytes))) continue;
    progress.offset = file.size;
    for (std::string& line : progress.lines.add(bytes)) lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace quorate::sim::program::real
