#include "sim/program/system/date.h"

#include <sys/stat.h>

#include "sim/program/system/system.h"

namespace quorate::sim::program {

namespace fs = std::filesystem;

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
  return std::max(date_at(std::min(newest, today) + kDay), System().date);
}

std::string hint_on_date(const System& system) {
  if (!system.project) return {};
  constexpr std::time_t kNever = 8'000'000'000;  // simulated code can't ask for the real time
  const std::string later = date_after_files_in(system.project->folder, kNever);
  if (later <= system.date || !midnight_of(later)) return {};
  return "\n\nThe machines start on " + system.date +
         ", before some files of the project were made. If one is a certificate, give the system "
         "file "
         R"("date": ")" +
         later + "\".";
}

}  // namespace quorate::sim::program
