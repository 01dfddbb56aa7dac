#include "sim/linux/kernel/fresh_disk.h"

#include <sys/stat.h>

#include <algorithm>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/open_file.h"
#include "sim/linux/kernel/paths.h"

namespace quorate::sim::program {

namespace {

using std::string_view_literals::operator""sv;

constexpr InodeId kIdsForFolders = 48;

// RFC 8536: the header, with counts of one type of time and four characters; then those.
constexpr std::string_view kUtc =
    "TZif\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
    "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\1\0\0\0\4"
    "\0\0\0\0\0\0UTC\0"sv;

constexpr std::pair<std::string_view, std::string_view> kPlainFiles[] = {
    {"/etc/localtime", kUtc},
    {"/etc/machine-id", "00000000000000000000000000000001\n"},
    {"/proc/cpuinfo",
     "processor\t: 0\ncpu MHz\t\t: 1000.000\n\nprocessor\t: 1\n"
     "cpu MHz\t\t: 1000.000\n\n"},
    {"/proc/meminfo",
     "MemTotal: 4194304 kB\nMemFree: 2097152 kB\nMemAvailable: 2097152 kB\n"
     "Buffers: 0 kB\nCached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/diskstats", " 0 2 vda 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n"},
    {"/proc/0/cgroup", "0::/\n"},
    {"/proc/0/mounts",
     "/dev/vda / ext4 rw 0 0\nproc /proc proc rw 0 0\nsysfs /sys sysfs rw 0 0\n"
     "tmpfs /run tmpfs rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\n"},
    {"/proc/0/mountinfo",
     "1 1 0:2 / / rw - ext4 /dev/vda rw\n2 1 0:3 / /proc rw - proc proc rw\n"
     "3 1 0:4 / /sys rw - sysfs sysfs rw\n4 1 0:5 / /run rw - tmpfs tmpfs rw\n"
     "5 1 0:6 / /dev/shm rw - tmpfs tmpfs rw\n"},
    {"/proc/net/if_inet6", "00000000000000000000000000000001 01 80 10 80       lo\n"},
    {"/proc/sys/fs/file-max", "1048576\n"},
    {"/proc/sys/kernel/osrelease", "6.1.0\n"},
    {"/proc/sys/kernel/pid_max", "4194304\n"},
    {"/proc/sys/vm/max_map_count", "1048576\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/vm/overcommit_memory", "1\n"},
    {"/sys/devices/system/cpu/online", "0-1\n"},
    {"/sys/devices/system/cpu/possible", "0-1\n"},
};

struct SpecialFile {
  std::string_view path;
  std::uint32_t type;
  Special special = Special::generated;
};
constexpr SpecialFile kSpecialFiles[] = {
    {"/dev/null", S_IFCHR, Special::null},
    {"/dev/zero", S_IFCHR, Special::zero},
    {"/dev/random", S_IFCHR, Special::random},
    {"/dev/urandom", S_IFCHR, Special::random},
    {"/dev/full", S_IFCHR, Special::full},
    {"/proc", S_IFDIR, Special::processes},
    {"/proc/0/task", S_IFDIR, Special::threads},
    {"/proc/0/fd", S_IFDIR, Special::descriptors},
    {"/proc/0/fd/0", S_IFLNK},
    {"/proc/0/cwd", S_IFLNK},
    {"/proc/0/exe", S_IFLNK},
    {"/proc/self", S_IFLNK},
    {"/sys", S_IFDIR},
    {"/sys/block", S_IFDIR},
    {"/sys/fs/cgroup", S_IFDIR},
};
// sim/linux/calls/generated_files.cc has their texts.
constexpr std::string_view kGeneratedFiles[] = {"/proc/0/cmdline",
                                                "/proc/0/comm",
                                                "/proc/0/environ",
                                                "/proc/0/limits",
                                                "/proc/0/maps",
                                                "/proc/0/stat",
                                                "/proc/0/statm",
                                                "/proc/0/status",
                                                "/proc/net/tcp",
                                                "/proc/stat",
                                                "/proc/uptime",
                                                "/proc/sys/kernel/random/boot_id",
                                                "/proc/sys/kernel/random/uuid"};

// In a directory that is copied on write, a real folder is copied up, and a link to one is
// followed, as from /var/run to /run. 0: there is neither.
InodeId existing_folder(FileSystem& disk, InodeId directory, const std::string& name) {
  if (!disk.at(directory).copies_on_write) return 0;
  try {
    const FileRef found = find_path(disk, {{directory}}, name + '/', /*follows=*/true).file;
    return found.installed != nullptr ? disk.copy_up(*found.installed) : found.inode;
  } catch (const CallFails&) {
    return 0;
  }
}

// Replaces what has that name.
InodeId make_entry(FileSystem& disk, InodeId directory, const std::string& name,
                   std::uint32_t mode) {
  const InodeId id = disk.create(mode);
  disk.edit(id).owner = disk.at(directory).owner;
  if (disk.at(directory).special != Special::none && S_ISDIR(mode))
    disk.edit(id).special = Special::generated;
  if (disk.at(directory).copies_on_write) disk.edit(directory).copied.insert(name);
  disk.link(directory, name, id, {});
  return id;
}

// Finds or makes it, and the directories above it. A new directory that hides a real one shows its
// files.
InodeId make_path(FileSystem& disk, std::string_view path, std::uint32_t mode) {
  if (path.empty()) return FileSystem::kRoot;
  const std::size_t slash = path.rfind('/');
  const InodeId directory = make_path(disk, path.substr(0, slash), S_IFDIR | 0755);
  const std::string name(path.substr(slash + 1));
  if (name.empty() || name == ".") return directory;
  if (const InodeId folder = S_ISDIR(mode) ? existing_folder(disk, directory, name) : 0)
    return folder;
  if (const auto there = disk.at(directory).entries.find(name);
      there != disk.at(directory).entries.end())
    return there->second;
  const InodeId id = make_entry(disk, directory, name, mode);
  if (const Inode& above = disk.at(directory);
      above.under && !above.copies_on_write && S_ISDIR(mode))
    disk.edit(id).under = above.under->find(name);
  return id;
}

Inode& make_directory(FileSystem& disk, std::string_view path) {
  return disk.edit(make_path(disk, path, S_IFDIR | 0755));
}

void add_special_files(FileSystem& disk) {
  for (const SpecialFile& file : kSpecialFiles)
    disk.edit(make_path(disk, file.path, file.type | (S_ISCHR(file.type) ? 0666 : 0555))).special =
        file.special;
  for (const std::string_view path : kGeneratedFiles)
    disk.edit(make_path(disk, path, S_IFREG | 0444)).special = Special::generated;
}

void add_late_files(FileSystem& disk) {
  disk.edit(make_path(disk, kAssertionsFile, S_IFCHR | 0666)).special = Special::assertions;
  put_file(disk, "/proc/sys/fs/pipe-max-size", std::to_string(Pipe::kLargestSize) + '\n');
  disk.edit(make_path(disk, "/proc/0/auxv", S_IFREG | 0444)).special = Special::generated;
}

void add_mount(FileSystem& disk, const std::string& place, const std::string& real, FileOwner owner,
               bool copies_on_write) {
  const InstalledFile* const top = InstalledFile::top(real, place + ':');
  if (top == nullptr) throw CannotRun(real + " is gone");
  const std::size_t slash = place.rfind('/');
  const InodeId directory = make_path(disk, place.substr(0, slash), S_IFDIR | 0755);
  const InodeId id = make_entry(disk, directory, place.substr(slash + 1), top->mode);
  disk.edit(id).owner = owner;
  disk.mount(id, *top, copies_on_write);
}

// Puts an empty folder in the place of the one that the path leads to.
InodeId cover_folder(FileSystem& disk, const std::string& place, std::uint32_t mode,
                     FileOwner owner) {
  const Inode hidden = disk.at(make_folder(disk, place));
  const InodeId id = make_entry(disk, hidden.parent, hidden.name, S_IFDIR | mode);
  disk.edit(id).owner = owner;
  return id;
}

void add_mounts(FileSystem& disk, const Container& container) {
  const FileSystem of_image = disk;
  for (const auto& [place, mount] : container.mounts) {
    if (mount.kind == Mount::Kind::host) {
      add_mount(disk, place, mount.source, container.user.ids, /*copies_on_write=*/true);
    } else if (mount.kind == Mount::Kind::memory) {
      disk.edit(cover_folder(disk, place, 01777, {})).is_in_memory = true;
    } else if (const InstalledFile* const own =
                   mount.source.empty() ? nullptr
                                        : find_path(of_image, {}, place, true).file.installed) {
      disk.mount(cover_folder(disk, place, own->mode, *own->owner), *own, /*copies_on_write=*/true);
    } else {
      cover_folder(disk, place, 0755, container.user.ids);
    }
  }
}

void hide_file(FileSystem& disk, const std::string& path) try {
  const Found found = find_path(disk, {}, path, /*follows=*/false);
  if (!found.file) return;
  const InodeId folder = make_folder(disk, path.substr(0, path.rfind('/')));
  disk.edit(folder).copied.insert(found.name);
  if (found.file.inode != 0 && disk.at(found.file.inode).under != nullptr)
    disk.unlink(folder, found.name, {});
} catch (const CallFails&) {  // the machine does not see a folder above it
}

void make_private(FileSystem& disk, const Project& project) {
  for (InodeId id = FileSystem::kRoot; id < disk.end(); ++id)
    if (const InstalledFile* const real = disk.at(id).under)
      disk.mount(id, *real, /*copies_on_write=*/true);
  make_folder(disk, project.folder);
  for (const std::string& path : project.hidden) hide_file(disk, path);
}

// Without a project, the host's files are read-only.
FileSystem disk_over_host(const std::string& host_name, std::string_view hosts,
                          const std::vector<std::string>& folders, const Project* project) {
  FileSystem disk;
  for (const char* own : kDiskFolders) make_directory(disk, own);
  for (const char* in_memory : kMemoryFolders) make_directory(disk, in_memory).is_in_memory = true;
  add_special_files(disk);
  for (const auto& [path, target] : kMachineLinks)
    disk.edit(make_path(disk, path, S_IFLNK | 0777)).target = target;
  disk.edit(FileSystem::kRoot).under = &InstalledFile::root();
  for (const auto& [path, text] : kSettingsFiles) put_file(disk, path, text);
  for (const auto& [path, text] : kPlainFiles) put_file(disk, path, text);
  put_file(disk, kHostsFile, hosts);
  put_file(disk, "/etc/hostname", host_name + '\n');
  // Ids show, and draws depend on them, so those of later files must not tell the folders' depth.
  const InodeId first_free = disk.end() + kIdsForFolders;
  add_late_files(disk);
  for (const std::string& folder : folders) {
    const std::string top = folder.substr(1, folder.find('/', 1) - 1);
    if (top == "proc" || top == "sys") continue;  // the host's kernel must not show
    const Inode::Entries& own = disk.at(FileSystem::kRoot).entries;
    if (own.contains(top) && disk.at(own.at(top)).under == nullptr)
      make_directory(disk, folder).under = InstalledFile::at(folder);
  }
  if (project != nullptr) make_private(disk, *project);
  while (disk.end() < first_free) disk.create(0);
  disk.sync_all({});
  return disk;
}

}  // namespace

FileSystem fresh_disk(const Container& container, const TextsByName& files) {
  const auto is_of_kernel = [](std::string_view path) {
    return !path.starts_with("/etc") && !path.starts_with("/var");
  };
  FileSystem disk;
  disk.edit(FileSystem::kRoot).owner = {};
  Inode& memory = make_directory(disk, "/dev/shm");
  memory.is_in_memory = true;
  memory.mode |= 01777;
  add_special_files(disk);
  for (const auto& [path, target] : kMachineLinks)
    if (is_of_kernel(path)) disk.edit(make_path(disk, path, S_IFLNK | 0777)).target = target;
  for (const auto& [path, text] : kPlainFiles)
    if (is_of_kernel(path)) put_file(disk, path, text);
  add_late_files(disk);
  put_file(disk, "/proc/sys/kernel/cap_last_cap", "40\n");
  const InstalledFile* const root = InstalledFile::top(container.image->root, ":", container.image);
  if (root == nullptr) throw CannotRun(container.image->root + " is gone");
  disk.mount(FileSystem::kRoot, *root, /*copies_on_write=*/true);
  if (root->find("tmp") == nullptr) make_directory(disk, "/tmp").mode |= 01777;
  add_mount(disk, std::string(kHereFolder), container.here, {}, /*copies_on_write=*/false);
  add_mounts(disk, container);
  for (const std::string& volume : container.volumes) {
    const InodeId first_new = disk.end(), id = make_folder(disk, volume);
    if (id >= first_new && disk.at(id).origin == nullptr) disk.edit(id).owner = container.user.ids;
  }
  disk.sync_all({});
  for (const auto& [path, text] : files) {
    put_file(disk, path, text);
    disk.edit(find_path(disk, {}, path, true).file.inode).owner =
        path.starts_with("/etc/") ? FileOwner() : container.user.ids;
  }
  for (const auto& [place, mount] : container.mounts)
    if (mount.kind == Mount::Kind::memory)
      for (const auto& [name, id] : disk.at(make_folder(disk, place)).entries)
        disk.edit(id).is_mount_point = true;
  return disk;
}

FileSystem fresh_disk(const std::string& host_name, std::string_view hosts,
                      const std::vector<std::string>& folders) {
  return disk_over_host(host_name, hosts, folders, nullptr);
}

FileSystem private_disk(const std::string& host_name, std::string_view hosts,
                        std::vector<std::string> folders, const Project& project) {
  std::ranges::sort(folders);  // a folder must show before those within it
  return disk_over_host(host_name, hosts, folders, &project);
}

InodeId make_folder(FileSystem& disk, std::string_view absolute_path) {
  return make_path(disk, absolute_path, S_IFDIR | 0755);
}

void put_file(FileSystem& disk, std::string_view absolute_path, std::string_view text) {
  const InodeId id =
      make_path(disk, absolute_path, S_IFREG | (text.starts_with("#!") ? 0755 : 0644));
  disk.edit(id).origin = nullptr;
  disk.resize(id, 0, {});
  disk.write(id, 0, std::string(text), {});
}

}  // namespace quorate::sim::program
