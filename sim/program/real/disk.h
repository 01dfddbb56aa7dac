// A real machine's disk of 1 GiB: a tmpfs, or ext4 in an image in memory, which can lose power.
#pragma once

#include "sim/program/real/host.h"
#include "sim/program/recorded/recorded_run.h"

namespace quorate::sim::program::real {

// Its functions throw CannotRun.
class Disk {
 public:
  // Mounts an empty one. ext4 needs root. `top`: its folder that is the machine's /; empty: itself.
  Disk(fs::path folder, bool is_ext4, const std::string& top = {});

  // Whether this user may use loop devices.
  static bool can_be_ext4();

  const fs::path& folder() const { return folder_; }
  void sync() const;
  // Does what the kernel may do at any time: writes all files but those named like these, and
  // commits the journal.
  void write_back(const HarmedFiles& except) const;
  // Mounts a copy of what has reached the image. Files that are open stay on the old one. The
  // power fails while the drive writes the `torn` files, so they have their kept and appended
  // pages.
  void lose_power(const HarmedFiles& torn = {});
  // What a failed write-back leaves of that open file: clean pages, which the image lacks.
  void drop_dirty_pages(const Fd& file) const;
  // Repeats it at the same bytes in a file of the same pattern, or else at the same offset.
  void damage(Damage how, const FileDamage& model) const;
  void save() const;
  // Leaves only the files that it had at save().
  void restore() const;

 private:
  void mount_image();
  std::vector<std::pair<fs::path, std::string>> files() const;  // with their patterns

  fs::path folder_;
  std::string top_;  // absolute
  Fd image_;
  std::string device_;  // "loop3"
};

}  // namespace quorate::sim::program::real
