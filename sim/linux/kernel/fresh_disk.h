// The disk of a machine that has never run.
//
// /data, /tmp, /var, /run, /dev, /proc and /sys are simulated, and so are the files of /etc that
// identify the machine. Everything else shows the real machine's files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/linux/interface/container.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/linux/interface/project.h"
#include "sim/linux/kernel/file_system.h"

namespace quorate::sim::program {

// `hosts`: the text of /etc/hosts.
// `folders`: real folders that must be visible although they lie within a simulated one. Their
// paths are absolute, and without symbolic links.
FileSystem fresh_disk(const std::string& host_name, std::string_view hosts,
                      const std::vector<std::string>& folders);

// Like the above, but the host's files are copied on write, and the project's hidden ones are
// missing. `folders` must include the project's folder, or one above it.
FileSystem private_disk(const std::string& host_name, std::string_view hosts,
                        std::vector<std::string> folders, const Project& project);

// Returns the disk of a machine with a container image. Only /dev, /proc and /sys are simulated,
// and the image's files are copied on write. `files` maps the paths of extra files to their
// contents.
FileSystem fresh_disk(const Container& container, const TextsByName& files);

// Makes a simulated folder, in which files can be created. Real files at that path stay visible.
InodeId make_folder(FileSystem& disk, std::string_view absolute_path);

// Writes a file, and creates any missing directories above it. Syncs nothing.
void put_file(FileSystem& disk, std::string_view absolute_path, std::string_view text);

}  // namespace quorate::sim::program
