#include "sim/linux/scheduler/lookups.h"

#include <algorithm>

#include "sim/linux/kernel/errors.h"

namespace quorate::sim::program {

Lookups::End Lookups::end_of(const FileSystem& disk, std::string path, bool follows) {
  End end;
  for (; !path.empty(); path.erase(path.rfind('/'))) {
    try {
      const Found found = find_path(disk, {}, path, follows);
      end.folder = found.directory.installed;
      end.file = found.file.installed;
      if (found.file.inode == 0) break;
      const Inode& own = disk.at(found.file.inode);
      end.is_blank = S_ISREG(own.mode) && own.data.size() == 0 && own.modified_ns == 0;
      end.is_changed = !end.is_blank;
      break;
    } catch (const CallFails& failure) {
      end.error = std::max(end.error, failure.error);
    }
  }
  return end;
}

Lookups::Ends Lookups::ends_of(const FileSystem& disk, const std::string& path) {
  return {end_of(disk, path, false), end_of(disk, path, true)};
}

bool Lookups::add(const FileSystem& disk, const std::string& path) {
  const Ends& ends = ends_[path] = ends_of(disk, path);
  return !ends.at_link.is_changed && !ends.behind_link.is_changed;
}

bool Lookups::are_same_on(const FileSystem& disk) const {
  return std::ranges::all_of(
      ends_, [&disk](const auto& entry) { return ends_of(disk, entry.first) == entry.second; });
}

}  // namespace quorate::sim::program
