// Resolves a path to a file of the simulated disk, or to a visible file of the host.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/linux/kernel/file_system.h"

namespace quorate::sim::program {

struct Credentials;
struct Machine;
struct OpenFile;
class KernelObserver;

// All processes and descriptors share one inode in /proc, which has this name: /proc/0/fd/0.
inline constexpr std::string_view kAnyNumber = "0";

// An inode, an installed file, or neither.
struct FileRef {
  InodeId inode = 0;
  const InstalledFile* installed = nullptr;
  // In /proc all processes share their inodes. So `pid` identifies the process, and `item` the
  // thread or descriptor.
  int pid = 0, item = 0;

  explicit operator bool() const { return inode != 0 || installed != nullptr; }
  friend bool operator==(const FileRef&, const FileRef&) = default;
};

struct Found {
  FileRef directory;
  std::string name;                // the last part of the path; may be "." or ".."
  FileRef file;                    // none: the directory has no such name
  bool must_be_directory = false;  // the path ends with a slash
};

using Listing = std::vector<std::pair<std::string, FileRef>>;

// The context in which a process resolves a path.
struct Viewpoint {
  FileRef directory;  // where a relative path begins
  int pid = 0;
  const Machine* machine = nullptr;    // null: /proc shows no processes
  KernelObserver* observer = nullptr;  // is told of paths that the simulator lacks
  FileRef root{FileSystem::kRoot};     // where an absolute path begins
  const Credentials* user = nullptr;   // null: no permission is checked
};

// `follows`: whether a symbolic link at the end is followed. A missing last component is no error;
// other failures throw CallFails. A link in /proc/PID/fd to something without a path resolves to
// itself.
Found find_path(const FileSystem& disk, const Viewpoint& from, std::string_view path, bool follows);

// Returns whether the file's mode gives `user` all of `wanted`, which is made of R_OK, W_OK and
// X_OK. Only a test needs the permissions to read and to search. For a file of the host it has
// those of the user running quorate, until it changes the file's mode.
bool permits(const FileSystem& disk, const Credentials& user, FileRef file, int wanted);

// Returns whether the folder is /run, /var or one of the initial folders in /var, and hides the
// host's folder of that name.
bool starts_empty(const FileSystem& disk, InodeId folder);

std::uint32_t mode_of(const FileSystem& disk, FileRef file);
std::uint64_t size_of(const FileSystem& disk, FileRef file);
FileOwner owner_of(const FileSystem& disk, FileRef file);
std::string path_of(const FileSystem& disk, FileRef file);
// Returns the path at which the machine sees the host's file `real`.
std::string path_of_real(const FileSystem& disk, const std::string& real);
std::string target_of(const FileSystem& disk, FileRef link, const Viewpoint& from);
// The open file that a link in /proc/PID/fd refers to. Null for any other file.
const OpenFile* opened_as(const FileSystem& disk, FileRef link, const Viewpoint& from);
// Returns the number of bytes read.
std::size_t read_file(const FileSystem& disk, FileRef file, std::uint64_t offset,
                      std::span<char> to);
// Returns the directory's entries, sorted, without "." and "..".
Listing list_directory(const FileSystem& disk, FileRef directory, const Viewpoint& from = {});

}  // namespace quorate::sim::program
