// The paths that a process has looked up, and the file to which each resolved.
//
// A node may change any file of its image or project. So the snapshot of a program's start-up
// (launcher.h) can be reused only if all paths still resolve to the same files.
#pragma once

#include <map>
#include <string>

#include "sim/linux/kernel/paths.h"

namespace quorate::sim::program {

class Lookups {
 public:
  // Records the lookup of the absolute `path`. Returns false if it names a file or link that the
  // machine has made or changed, since a lookup can't tell whether such a file is still the same.
  bool add(const FileSystem& disk, const std::string& path);
  bool are_same_on(const FileSystem& disk) const;

 private:
  struct End {
    const InstalledFile* folder = nullptr;  // the last existing folder of the path, if unchanged
    const InstalledFile* file = nullptr;
    bool is_changed = false;
    bool is_blank = false;  // an empty file that the machine began with, as /etc/ld.so.preload is
    int error = 0;
    friend bool operator==(const End&, const End&) = default;
  };
  struct Ends {
    End at_link, behind_link;
    friend bool operator==(const Ends&, const Ends&) = default;
  };

  static End end_of(const FileSystem& disk, std::string path, bool follows);
  static Ends ends_of(const FileSystem& disk, const std::string& path);

  std::map<std::string, Ends> ends_;
};

}  // namespace quorate::sim::program
