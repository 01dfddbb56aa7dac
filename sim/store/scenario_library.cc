#include "sim/store/scenario_library.h"

#include <algorithm>
#include <filesystem>

namespace quorate::sim {

namespace {

namespace fs = std::filesystem;

bool is_folder(const fs::path& path) {
  std::error_code none;
  return fs::is_directory(path, none);
}

fs::path find_folder() {
  std::error_code none;
  const fs::path program = fs::read_symlink("/proc/self/exe", none);
  const fs::path installed =
      (program.parent_path().parent_path() / "share/quorate/scenarios").lexically_normal();
  const fs::path built_from = fs::path(QUORATE_SOURCE_ROOT) / "scenarios";
  return is_folder(installed)    ? installed
         : is_folder(built_from) ? built_from
                                 : fs::path(QUORATE_DATA_FOLDER) / "scenarios";
}

}  // namespace

std::vector<NamedScenario> scenario_library() {
  std::vector<NamedScenario> all;
  std::error_code none;
  for (const fs::directory_entry& entry : fs::directory_iterator(find_folder(), none))
    if (entry.path().extension() == ".json")
      all.push_back({.name = entry.path().stem().string(), .file = entry.path().string()});
  std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return all;
}

}  // namespace quorate::sim
