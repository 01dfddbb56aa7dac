#include "sim/linux/kernel/paths.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <climits>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/kernel.h"
#include "sim/support/system/links.h"

namespace quorate::sim::program {

namespace {

const Process& process_of(FileRef file, const Viewpoint& from) {
  require(from.machine != nullptr && from.machine->processes.contains(file.pid), ENOENT);
  return from.machine->processes.at(file.pid);
}

// The names of a directory in /proc that are numbers.
Listing numbered_entries(const Inode& inode, FileRef directory, const Viewpoint& from) {
  Listing all;
  if (from.machine == nullptr) return all;
  const auto add = [&](int number, InodeId id, int pid) {
    all.emplace_back(std::to_string(number), FileRef{id, nullptr, pid, number});
  };
  if (inode.special == Special::threads) {
    for (const auto& [id, thread] : from.machine->threads)
      if (thread.pid == directory.pid && thread.state != Thread::State::ended)
        add(id, inode.parent, directory.pid);
    return all;
  }
  const InodeId any = inode.entries.find(kAnyNumber)->second;
  if (inode.special == Special::processes) {
    for (const auto& [pid, process] : from.machine->processes) add(pid, any, pid);
    return all;
  }
  const std::vector<Descriptor>& table = process_of(directory, from).descriptors;
  for (int one = 0; one < std::ssize(table); ++one)
    if (table[one].file != 0) add(one, any, directory.pid);
  return all;
}

bool is_numbered(const Inode& directory, std::string_view name) {
  return directory.special >= Special::processes &&
         name.find_first_not_of("0123456789") == name.npos;
}

// `rest`: what follows the name that is not there.
void tell_if_missing(const FileSystem& disk, const Viewpoint& from, const Found& found,
                     std::string_view rest) {
  if (from.observer == nullptr || found.directory.inode == 0) return;
  const Inode& directory = disk.at(found.directory.inode);
  if (found.name == "ptmx" && disk.path_of(found.directory.inode) == "/dev")
    from.observer->misses("terminals");
  if (starts_empty(disk, found.directory.inode))
    from.observer->misses_entry(disk.path_of(found.directory.inode) + '/' + found.name, rest);
  if (directory.special == Special::none || is_numbered(directory, found.name)) return;
  std::string path = disk.path_of(found.directory.inode) + '/' + found.name + std::string(rest);
  if (path.starts_with("/proc/0/")) path.replace(path.find('0'), 1, "PID");
  // Linux lacks this one, too. Abseil looks for it at any time, even as Node.js exits.
  if (!path.ends_with("/tsc_freq_khz")) from.observer->misses_path(path);
}

FileRef entry_of(const FileSystem& disk, FileRef directory, std::string_view name,
                 const Viewpoint& from) {
  if (name == "." || (name == ".." && directory == from.root)) return directory;
  if (directory.installed != nullptr) {
    if (name != "..") return {0, directory.installed->find(name)};
    if (const InstalledFile& above = *directory.installed->parent; disk.nearest_copy(above) != 0)
      return disk.copy_of(above) != 0 ? FileRef{disk.copy_of(above)} : FileRef{0, &above};
    const std::string path = directory.installed->host_path();
    return find_path(disk, from, path.substr(0, path.rfind('/') + 1), true).file;
  }
  const Inode& inode = disk.at(directory.inode);
  if (name == "..") {
    const bool is_within_process = disk.at(inode.parent).special == Special::generated;
    return {inode.parent, nullptr, is_within_process ? directory.pid : 0};
  }
  if (is_numbered(inode, name)) {
    const Listing all = numbered_entries(inode, directory, from);
    const auto entry = std::ranges::find(all, name, &Listing::value_type::first);
    return entry == all.end() ? FileRef() : entry->second;
  }
  if (const auto entry = inode.entries.find(name); entry != inode.entries.end())
    return {entry->second, nullptr, directory.pid, directory.item};
  if (inode.under == nullptr || inode.copied.contains(name)) return {};
  return {0, inode.under->find(name)};
}

Found walk(const FileSystem& disk, const Viewpoint& from, FileRef start, std::string_view path,
           bool follows, int& links) {
  require(!path.empty(), ENOENT);
  if (path.front() == '/') start = from.root;
  Found found{start, ".", start};
  for (std::size_t at = 0; (at = path.find_first_not_of('/', at)) != path.npos;) {
    const std::string_view name = path.substr(at, path.find('/', at) - at);
    at += name.size();
    require(static_cast<bool>(found.file), ENOENT);
    require(S_ISDIR(mode_of(disk, found.file)), ENOTDIR);
    require(from.user == nullptr || permits(disk, *from.user, found.file, X_OK), EACCES);
    require(name.size() <= NAME_MAX, ENAMETOOLONG);
    found.directory = std::exchange(found.file, entry_of(disk, found.file, name, from));
    if (!found.file || path.find_first_not_of('/', at) == path.npos) found.name = name;
    found.must_be_directory = false;
    if (!found.file) tell_if_missing(disk, from, found, path.substr(at));
    if (!found.file || !S_ISLNK(mode_of(disk, found.file)) || (at == path.size() && !follows))
      continue;
    if (const OpenFile* const opened = opened_as(disk, found.file, from)) {
      if (const auto* const on_disk = std::get_if<DiskFile>(&opened->what))
        found.file = on_disk->file;
      continue;
    }
    require(++links <= kMostLinks, ELOOP);
    found = walk(disk, from, found.directory, target_of(disk, found.file, from), true, links);
  }
  found.must_be_directory = found.must_be_directory || path.back() == '/';
  return found;
}

}  // namespace

Found find_path(const FileSystem& disk, const Viewpoint& from, std::string_view path,
                bool follows) {
  int links = 0;
  Found found = walk(disk, from, from.directory, path, follows, links);
  require(!found.must_be_directory || !found.file || S_ISDIR(mode_of(disk, found.file)), ENOTDIR);
  return found;
}

bool permits(const FileSystem& disk, const Credentials& user, FileRef file, int wanted) {
  const Inode* const inode = file.inode == 0 ? nullptr : &disk.at(file.inode);
  const std::uint32_t mode = mode_of(disk, file);
  const InstalledFile* const real = inode == nullptr      ? file.installed
                                    : inode->has_own_mode ? nullptr
                                                          : inode->origin;
  if (inode != nullptr && inode->special != Special::none) wanted &= ~W_OK;
  if (real != nullptr || !disk.is_of_test()) {
    if ((wanted & X_OK) != 0 && !S_ISDIR(mode) && (mode & 0111) == 0) return false;
    for (const int one : {R_OK, X_OK})
      if ((wanted & one) != 0 && disk.is_of_test() && !real->allows(one)) return false;
    wanted &= W_OK;
  }
  return wanted == 0 || user.may(wanted, owner_of(disk, file), mode);
}

// Every failed lookup calls this, so it builds a path only where that is likely to match.
bool starts_empty(const FileSystem& disk, InodeId folder) {
  const Inode& inode = disk.at(folder);
  if (inode.under != nullptr || disk.at(FileSystem::kRoot).under != &InstalledFile::root())
    return false;
  if (inode.parent == FileSystem::kRoot) return inode.name == "var" || inode.name == "run";
  return disk.at(inode.parent).name == "var" &&
         std::ranges::contains(kDiskFolders, disk.path_of(folder));
}

std::uint32_t mode_of(const FileSystem& disk, FileRef file) {
  return file.installed != nullptr ? file.installed->mode : disk.at(file.inode).mode;
}

std::uint64_t size_of(const FileSystem& disk, FileRef file) {
  if (file.installed != nullptr) return file.installed->size;
  const Inode& inode = disk.at(file.inode);
  return S_ISDIR(inode.mode) ? kPage : inode.data.size() + inode.target.size();
}

// The host's files belong to root, unless they may change.
FileOwner owner_of(const FileSystem& disk, FileRef file) {
  if (file.installed == nullptr) return disk.at(file.inode).owner;
  if (file.installed->owner || !disk.may_change(*file.installed))
    return file.installed->owner.value_or(FileOwner());
  return disk.at(disk.nearest_copy(*file.installed)).owner;
}

std::string path_of_real(const FileSystem& disk, const std::string& real) {
  std::string path = host::original_path(real);
  std::size_t longest = 0;
  for (const InodeId id : disk.mounts()) {
    const Inode& mount = disk.at(id);
    const InstalledFile* const top = mount.under != nullptr ? mount.under : mount.origin;
    if (top == nullptr || top->path.size() < longest || !(real + '/').starts_with(top->path + '/'))
      continue;
    longest = top->path.size();
    path = (id == FileSystem::kRoot ? "" : disk.path_of(id)) + real.substr(longest);
  }
  return path;
}

std::string path_of(const FileSystem& disk, FileRef file) {
  if (const InstalledFile* const real = file.installed) {
    if (disk.nearest_copy(*real) == 0) return real->host_path();
    if (const InodeId copy = disk.copy_of(*real)) return disk.path_of(copy);
    const std::string above = path_of(disk, {0, real->parent});
    return (above == "/" ? "" : above) + '/' + real->name();
  }
  std::string path = disk.path_of(file.inode);
  return file.pid == 0 ? path : path.replace(path.find(kAnyNumber), 1, std::to_string(file.pid));
}

const OpenFile* opened_as(const FileSystem& disk, FileRef link, const Viewpoint& from) {
  if (link.pid == 0 || disk.at(link.inode).name != kAnyNumber || !S_ISLNK(mode_of(disk, link)))
    return nullptr;
  const std::vector<Descriptor>& table = process_of(link, from).descriptors;
  require(link.item < std::ssize(table) && table[link.item].file != 0, ENOENT);
  return &from.machine->files.at(table[link.item].file);
}

std::string target_of(const FileSystem& disk, FileRef link, const Viewpoint& from) {
  if (link.installed != nullptr) return link.installed->target;
  const Inode& inode = disk.at(link.inode);
  if (inode.special == Special::none) return inode.target;
  if (inode.name == "self") return std::to_string(from.pid);
  if (inode.name == "exe") return process_of(link, from).program;
  if (inode.name == "cwd") return path_of(disk, process_of(link, from).directory);
  const OpenFile& opened = *opened_as(disk, link, from);
  if (const auto* const on_disk = std::get_if<DiskFile>(&opened.what)) {
    const bool is_deleted = on_disk->file.inode != 0 && disk.at(on_disk->file.inode).links == 0;
    return path_of(disk, on_disk->file) + (is_deleted ? " (deleted)" : "");
  }
  if (const auto* const end = std::get_if<PipeEnd>(&opened.what))
    return end->pipe >= Pipe::kNamed ? disk.path_of(static_cast<InodeId>(end->pipe))
                                     : "pipe:[" + std::to_string(end->pipe) + ']';
  if (std::holds_alternative<Log>(opened.what)) return "/dev/pts/0";
  if (std::holds_alternative<ProcessHandle>(opened.what)) return "anon_inode:[pidfd]";
  return (std::holds_alternative<SocketEnd>(opened.what) ? "socket:[" : "anon_inode:[") +
         std::to_string(opened.number) + ']';
}

std::size_t read_file(const FileSystem& disk, FileRef file, std::uint64_t offset,
                      std::span<char> to) {
  return file.installed != nullptr ? file.installed->read(offset, to)
                                   : disk.read(file.inode, offset, to);
}

Listing list_directory(const FileSystem& disk, FileRef directory, const Viewpoint& from) {
  std::map<std::string, FileRef> all;
  const InstalledFile* real = directory.installed;
  if (real == nullptr) {
    const Inode& inode = disk.at(directory.inode);
    for (const auto& [name, id] : inode.entries)
      if (!is_numbered(inode, name)) all[name] = {id};
    if (inode.special >= Special::processes)
      for (const auto& entry : numbered_entries(inode, directory, from)) all.insert(entry);
    real = inode.under;
  }
  if (real != nullptr)
    for (const auto& [name, file] : real->entries())
      if (file && (directory.inode == 0 || !disk.at(directory.inode).copied.contains(name)))
        all.try_emplace(name, FileRef{0, file});
  return {all.begin(), all.end()};
}

}  // namespace quorate::sim::program
