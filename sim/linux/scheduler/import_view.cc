#include "sim/linux/scheduler/import_view.h"

#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <climits>
#include <sstream>

#include "sim/linux/calls/python_folder.h"

namespace quorate::sim::program {

namespace {

// The importer's two path hooks and its finder each stat a folder before it is first listed. That
// tells the importer's listing from an os.listdir() of a script that has imported nothing yet.
constexpr int kStatsOfImporter = 3;

std::string script_folder_of(const Process& process, const FileSystem& disk) try {
  std::istringstream words(process.command_line);
  words.ignore(PATH_MAX, '\0');
  for (std::string word; std::getline(words, word, '\0');) {
    if (word == "-m" || word == "-c") return path_of(disk, process.directory);
    if (word == "-X" || word == "-W") words.ignore(PATH_MAX, '\0');
    if (!word.starts_with('-'))
      return path_of(disk, find_path(disk, {process.directory}, word, true).directory);
  }
  return {};
} catch (const CallFails&) {
  return {};
}

bool is_setting(std::string_view path) {
  return path.starts_with("/etc/") || path.starts_with("/proc/sys/") || path.starts_with("/sys/");
}

// Returns whether Python or the linker may search for this path. Any other missing file is probably
// data, and ends the image just as it will once it exists. That saves a second image.
bool is_searched_for(std::string_view path) {
  constexpr std::array kParts{"/lib/python", "/lib64/python", ".so.",           "._pth",
                              "/pyvenv.cfg", "/Setup.local",  "/pybuilddir.txt"};
  return has_suffix_of_module(path) || is_setting(path) ||
         std::ranges::any_of(kParts, [&](const char* part) { return path.contains(part); });
}

bool is_of_host(const FileSystem& disk, FileRef file) {
  return file.installed != nullptr || disk.at(file.inode).origin != nullptr ||
         disk.at(file.inode).under != nullptr;
}

// In doubt it may.
bool may_be_module(const FileSystem& disk, std::string_view name, FileRef file) {
  const std::uint32_t mode = mode_of(disk, file);
  if (name.contains('.') || !(S_ISDIR(mode) || S_ISLNK(mode))) return has_suffix_of_module(name);
  return S_ISLNK(mode) || is_of_host(disk, file) ||
         std::ranges::any_of(disk.at(file.inode).entries, [&](const auto& entry) {
           return may_be_module(disk, entry.first, {entry.second});
         });
}

Listing modules_in(const FileSystem& disk, FileRef folder) {
  Listing all = list_directory(disk, folder);
  std::erase_if(all, [&](const auto& one) { return !may_be_module(disk, one.first, one.second); });
  return all;
}

void add_identity(const FileSystem& disk, FileRef file, Digest& to) {
  if (file.installed != nullptr) return to.add(file.installed->number);
  const Inode& own = disk.at(file.inode);
  to.add(own.origin != nullptr ? own.origin->number : own.number);
  for (const std::uint32_t number : {own.mode, own.links, own.owner.user, own.owner.group})
    to.add(number);
}

// Returns the part of the path that exists. `error` is set if a folder on the way is missing.
Found find_nearest(const FileSystem& disk, std::string path, bool follows, int& error) {
  for (; !path.empty(); path.erase(path.rfind('/'))) {
    try {
      return find_path(disk, {}, path, follows);
    } catch (const CallFails& failure) {
      error = std::max(error, failure.error);
    }
  }
  return {};
}

}  // namespace

void ImportView::begin(const Process& process, const FileSystem& disk) {
  script_folder_ = script_folder_of(process, disk);
  stats_of_folder_ = 0;
  has_listed_ = is_listing_ = false;
}

ImportView::Use ImportView::use_of(const Call& call, const std::string& path) {
  const std::uint64_t number = call.thread.registers.rax;
  const int stats = std::exchange(stats_of_folder_, 0);
  if (number == SYS_readlink || number == SYS_readlinkat) return Use::link;
  if (number != SYS_open && number != SYS_openat) {
    if (path == script_folder_) stats_of_folder_ = stats + 1;
    return Use::status;
  }
  is_listing_ =
      path == script_folder_ && !std::exchange(has_listed_, true) && stats >= kStatsOfImporter;
  return is_listing_ ? Use::list_modules : Use::open;
}

bool ImportView::allows(const Call& call, const FileSystem& disk, std::string path) {
  if (!path.starts_with('/')) path = path_of(disk, call.process.directory) + '/' + path;
  const Use use = use_of(call, path);
  const auto [sight, is_new] = sights_.try_emplace({path, use});
  if (is_new) sight->second = look(disk, path, use);
  if (!sight->second) return false;
  int error = 0;
  if (const InodeId own = find_nearest(disk, path, true, error).file.inode;
      own != 0 && disk.path_of(own) == script_folder_) {
    Inode& folder = call.disk.edit(own);
    folder.modified_ns = folder.accessed_ns = 0;
  }
  return true;
}

void ImportView::performed(const Call& call, long result) {
  if (!std::exchange(is_listing_, false) || result < 0) return;
  auto& folder = call.file_as<DiskFile>(static_cast<int>(result), ENOTDIR);
  Listing modules = modules_in(call.disk, folder.file);
  hide_unrelated_files(call, folder, modules);
  folder.listing = std::make_shared<const Listing>(std::move(modules));
}

ImportView::Sight ImportView::look(const FileSystem& disk, const std::string& path, Use use) const {
  if (path.starts_with("/proc/") && !is_setting(path)) return {};
  Digest digest;
  for (const bool follows : {false, true}) {
    int error = 0;
    const Found found = find_nearest(disk, path, follows, error);
    if (error != 0 || !found.file) {
      if (found.directory.installed == nullptr && !is_searched_for(path)) return {};
      digest.add(std::max(error, ENOENT));
      break;
    }
    const Sight sight = look_at(disk, found.file, use);
    if (!sight) return {};
    digest.add(*sight);
    if (!S_ISLNK(mode_of(disk, found.file))) break;
  }
  return digest.value();
}

ImportView::Sight ImportView::look_at(const FileSystem& disk, FileRef file, Use use) const {
  const bool is_folder = S_ISDIR(mode_of(disk, file));
  Digest digest;
  if (is_folder && use == Use::link) return digest.value();
  add_identity(disk, file, digest);
  if (file.installed != nullptr) return digest.value();
  if (use == Use::list_modules) {
    for (const auto& [name, module] : modules_in(disk, file)) {
      if (!is_of_host(disk, module)) return {};
      digest.add(as_bytes(name));
      add_identity(disk, module, digest);
    }
    return digest.value();
  }
  const Inode& own = disk.at(file.inode);
  const std::string path = disk.path_of(file.inode);
  if (use == Use::status && path == script_folder_) return digest.value();
  // The seed orders the listing of a folder that is not the host's.
  const bool is_fixed = is_folder ? use == Use::status || own.under != nullptr
                                  : S_ISREG(own.mode) && is_setting(path);
  if (!is_fixed || own.modified_ns != 0 || own.accessed_ns != 0) return {};
  if (use == Use::open) digest.add(file.inode);  // the file may stay open
  return digest.value();
}

bool ImportView::is_same_on(const FileSystem& disk) const {
  return std::ranges::all_of(sights_, [&](const auto& entry) {
    return look(disk, entry.first.first, entry.first.second) == entry.second;
  });
}

}  // namespace quorate::sim::program
