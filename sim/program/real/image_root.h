// The files of a real machine with a container image: an overlay that stores its changes on the
// machine's disk.
#pragma once

#include "sim/linux/interface/container.h"
#include "sim/program/real/host.h"

namespace quorate::sim::program::real {

// The folder on the machine's disk that holds the overlay's changed files.
inline constexpr const char* kChangedFiles = "files";

// Its functions throw CannotRun or filesystem_error.
class ImageRoot {
 public:
  // The folder `own` holds the machine's /dev and /sys. `container` must outlive this object.
  ImageRoot(const Container& container, TextsByName files, fs::path own, fs::path disk,
            bool is_short_lived);

  // Drops all changes.
  void empty() const;
  // Mounts the overlay, and returns the folder that is to be the root. Requires a new mount
  // namespace.
  fs::path mount() const;
  // On an empty disk, adds the mounts and `files`, and gives all files their owners. Then mounts
  // each tmpfs. Call it only once the overlay is the root, so that no link of the image can lead to
  // the host.
  void furnish() const;

 private:
  void give_owners(const std::string& folder) const;
  void add_mount(const std::string& place, const Mount& one, const fs::path& source) const;

  const Container& container_;
  TextsByName files_;
  fs::path own_, disk_;
  bool is_short_lived_;
};

}  // namespace quorate::sim::program::real
