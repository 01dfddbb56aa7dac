#include "sim/program/simulated/leftovers.h"

#include <algorithm>
#include <set>

#include "sim/support/json/json_text.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

std::vector<std::string> changed_host_paths(const Kernel& kernel) {
  std::set<std::string> paths;
  for (const auto& [party, machine] : kernel.machines)
    if (!machine.disk.project_folder.empty())
      for (const InstalledFile* const file : machine.disk.changed_originals())
        if (file->parent != nullptr) paths.insert(file->host_path());
  return {paths.begin(), paths.end()};
}

std::string words_on_leftovers(const Testbed& bed, const Kernel& kernel) {
  constexpr std::size_t kMostNamed = 9, kLongestName = 200;
  std::set<std::string> paths;
  for (const auto& [party, machine] : kernel.machines) {
    const FileSystem& disk = machine.disk;
    if (is_client(party) || disk.project_folder.empty()) continue;
    const std::vector<const InstalledFile*> prepared = bed.blank_disk(party).changed_originals();
    for (const InstalledFile* const file : disk.changed_originals())
      if (S_ISREG(file->mode) && !std::ranges::contains(prepared, file))
        paths.insert(reading::shown(with_relative_paths(file->host_path(), disk.project_folder),
                                    kLongestName));
  }
  if (paths.empty()) return {};
  std::vector<std::string> named(paths.begin(), paths.end());
  named.resize(std::min(named.size(), kMostNamed));
  return "nodes change files that exist already: " + reading::json_line(named) +
         (named.size() < paths.size() ? " and more" : "") +
         R"(. If an earlier run has left them, list them or their folders in the key "hide")";
}

}  // namespace quorate::sim::program
