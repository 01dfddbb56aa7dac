#include "sim/program/kernel/paths.h"

#include <sys/stat.h>

#include <climits>

#include "sim/program/kernel/errors.h"

namespace quorate::sim::program {

namespace {

constexpr int kMostLinks = 40;
constexpr FileRef kRootDirectory{FileSystem::kRoot};

FileRef entry_of(const FileSystem& disk, FileRef directory, std::string_view name,
                 const Viewpoint& from) {
  if (name == ".") return directory;
  if (directory.installed != nullptr) {
    const std::string& path = directory.installed->path;
    if (name != "..") return {0, directory.installed->find(name)};
    return find_path(disk, from, path.substr(0, path.rfind('/') + 1), true).file;
  }
  const Inode& inode = disk.at(directory.inode);
  if (name == "..") return {inode.parent};
  if (inode.name == "proc" && inode.parent == FileSystem::kRoot && name == std::to_string(from.pid))
    name = "self";
  if (const auto entry = inode.entries.find(name); entry != inode.entries.end())
    return {entry->second};
  return {0, inode.under == nullptr ? nullptr : inode.under->find(name)};
}

Found walk(const FileSystem& disk, const Viewpoint& from, FileRef start, std::string_view path,
           bool follows, int& links) {
  require(!path.empty(), ENOENT);
  if (path.front() == '/') start = kRootDirectory;
  Found found{start, ".", start};
  for (std::size_t at = 0; (at = path.find_first_not_of('/', at)) != path.npos;) {
    const std::string_view name = path.substr(at, path.find('/', at) - at);
    at += name.size();
    require(static_cast<bool>(found.file), ENOENT);
    require(S_ISDIR(mode_of(disk, found.file)), ENOTDIR);
    require(name.size() <= NAME_MAX, ENAMETOOLONG);
    found = {found.file, std::string(name), entry_of(disk, found.file, name, from)};
    if (!found.file || !S_ISLNK(mode_of(disk, found.file)) || (at == path.size() && !follows))
      continue;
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

std::uint32_t mode_of(const FileSystem& disk, FileRef file) {
  return file.installed != nullptr ? file.installed->mode : disk.at(file.inode).mode;
}

std::uint64_t size_of(const FileSystem& disk, FileRef file) {
  if (file.installed != nullptr) return file.installed->size;
  const Inode& inode = disk.at(file.inode);
  return S_ISDIR(inode.mode) ? kPage : inode.data.size() + inode.target.size();
}

std::string path_of(const FileSystem& disk, FileRef file) {
  return file.installed != nullptr ? file.installed->path : disk.path_of(file.inode);
}

std::string_view target_of(const FileSystem& disk, FileRef link, const Viewpoint& from) {
  if (link.installed != nullptr) return link.installed->target;
  const Inode& inode = disk.at(link.inode);
  return inode.special == Special::own_program ? from.program : inode.target;
}

std::size_t read_file(const FileSystem& disk, FileRef file, std::uint64_t offset,
                      std::span<char> to) {
  return file.installed != nullptr ? file.installed->read(offset, to)
                                   : disk.read(file.inode, offset, to);
}

Listing list_directory(const FileSystem& disk, FileRef directory) {
  std::map<std::string, FileRef> all;
  const InstalledFile* real = directory.installed;
  if (real == nullptr) {
    for (const auto& [name, id] : disk.at(directory.inode).entries) all[name] = {id};
    real = disk.at(directory.inode).under;
  }
  if (real != nullptr)
    for (const auto& [name, file] : real->entries())
      if (file) all.try_emplace(name, FileRef{0, file.get()});
  return {all.begin(), all.end()};
}

}  // namespace quorate::sim::program
