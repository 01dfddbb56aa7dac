// The files that a real machine sees: its own, and those of its container image or of
// the host.
#pragma once

#include "sim/program/real/image_root.h"
#include "sim/program/real/project_root.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program::real {

// Its functions throw CannotRun.
class RootFolder {
 public:
  // Builds the tree in `root`, with /data, /tmp and /var in `disk`. `system` must outlive it.
  RootFolder(const System& system, Party machine, fs::path root, fs::path disk);

  // Leaves only the system's `files` on the disk, and nothing in memory.
  void empty() const;
  void empty_memory() const;
  // Makes the tree the root of this process, which must have new mount and PID namespaces.
  void enter(bool has_shared_folder) const;
  // Translates an absolute path on the machine into the path of the same file in the sandbox.
  fs::path outside(const fs::path& path) const;
  // Like outside(), for a file that the machine's programs have written. With an image or a
  // project, such a file is in the overlay's upper folder.
  fs::path written_outside(const fs::path& path) const;

 private:
  void show_host(const fs::path& folder) const;
  fs::path mount_host() const;

  const System& system_;
  fs::path root_, disk_;
  TextsByName files_;  // empty with an image
  std::optional<ImageRoot> image_;
  std::optional<ProjectRoot> project_;
};

}  // namespace quorate::sim::program::real
