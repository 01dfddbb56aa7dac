// A real machine's disk of 1 GiB: a tmpfs, or ext4 in an image in memory, which can lose power.
#pragma once

#include "sim/program/real/host.h"
#include "sim/program/recorded/recorded_run.h"

namespace quorate::sim::program::real {

// Its functions throw CannotRun.
class Disk {
 public:
  // Mounts an empty disk at `folder`. ext4 needs root. `top` is the subfolder that is the machine's
  // /; if it is empty, `folder` itself is.
  Disk(fs::path folder, bool is_ext4, const std::string& top = {});

  // Whether this user may use loop devices.
  static bool can_be_ext4();

  const fs::path& folder() const { return folder_; }
  void sync() const;
  // Does what the kernel may do at any time: writes back all files, and commits the journal. Skips
  // files that have the path_pattern() of one in `except`.
  void write_back(const HarmedFiles& except) const;
  // Simulates a power loss: mounts a copy of what has reached the image. Open files stay on the old
  // mount. The `torn` files count as partly written: their `kept_pages` and `appended_pages`
  // survive.
  void lose_power(const HarmedFiles& torn = {});
  // Imitates a failed write-back: the file's dirty pages become clean, but the image lacks them.
  void drop_dirty_pages(const Fd& file) const;
  // Repeats the simulated damage `model` in a file with the same path_pattern(): where that file
  // has the same bytes, or else at the same offset.
  void damage(Damage how, const FileDamage& model) const;
  void save() const;
  // Resets the disk's files to their state at save().
  void restore() const;

 private:
  void mount_image();
  std::vector<std::pair<fs::path, std::string>> files() const;  // each with its path_pattern()

  fs::path folder_;
  std::string top_;  // absolute
  Fd image_;
  std::string device_;  // "loop3"
};

}  // namespace quorate::sim::program::real
