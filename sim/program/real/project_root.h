// The files of a real machine with a Project: overlays of the host's folders, which store their
// changes on the machine's disk.
#pragma once

#include <set>
#include <string>

#include "sim/program/real/host.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program::real {

// Its functions throw CannotRun or filesystem_error.
class ProjectRoot {
 public:
  // The folder `own` holds the machine's /dev, /run and /sys. `system` must outlive this object.
  ProjectRoot(const System& system, TextsByName files, fs::path own, const fs::path& disk);

  // Drops all changes.
  void empty() const;
  // Mounts the overlays, and returns the folder that is to be the root. Requires a new mount
  // namespace.
  fs::path mount() const;

 private:
  bool is_visible(const std::string& path) const;
  void show(const fs::path& path, int& overlays) const;
  fs::path stored(const fs::path& path) const { return changes_ / path.relative_path(); }

  const Project& project_;
  TextsByName files_;
  fs::path own_, root_, changes_, work_;
  std::set<std::string> shown_;  // the host's outermost files and folders that the machine sees
  std::set<std::string> mount_points_;  // of the host
};

}  // namespace quorate::sim::program::real
