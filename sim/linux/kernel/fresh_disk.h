// The disk of a machine that has never run.
//
// /data, /tmp, /var, /run, /dev, /proc and /sys are its own, and so are the files of /etc that say
// who and where it is. Everything else shows the real machine's files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/linux/interface/container.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/linux/kernel/file_system.h"

namespace quorate::sim::program {

// `hosts`: the text of /etc/hosts.
// `folders`: real ones that must show although they lie within the disk's own. They are absolute,
// and without symbolic links.
FileSystem fresh_disk(const std::string& host_name, std::string_view hosts,
                      const std::vector<std::string>& folders);

// Of a machine with an image: only /dev, /proc and /sys are its own, and the rest is copied on
// write. `files` has the texts of further files, by path.
FileSystem fresh_disk(const Container& container, const TextsByName& files);

// Makes a folder the disk's own, so that it takes new files. The real ones in it still show.
InodeId make_folder(FileSystem& disk, std::string_view absolute_path);

// The same, but the real files in it and below it can be changed, too: they are copied on write.
void make_private(FileSystem& disk, const std::string& absolute_path);

// Makes the directories that it needs. It is not durable yet.
void put_file(FileSystem& disk, std::string_view absolute_path, std::string_view text);

}  // namespace quorate::sim::program
