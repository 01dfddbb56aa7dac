#include "sim/program/simulated/disk_export.h"

#include <fstream>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/kernel/fresh_disk.h"
#include "sim/linux/kernel/paths.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

struct Exporter {
  void copy(InodeId id, const fs::path& to) {
    const Inode& inode = disk.at(id);
    if (id < first_wanted && !S_ISDIR(inode.mode) && !inode.is_stored()) return;
    if (S_ISLNK(inode.mode)) return fs::create_symlink(target_of(inode.target, to), to);
    if (S_ISDIR(inode.mode)) {
      fs::create_directories(to);
      for (const auto& [name, entry] : inode.entries) copy(entry, to / name);
      const bool is_old = id < first_wanted || inode.copies_on_write;
      if (is_old && fs::is_empty(to)) return void(fs::remove(to));
    } else if (const auto [first, is_new] = copies.emplace(id, to); !is_new) {
      fs::create_hard_link(first->second, to);
    } else if (S_ISREG(inode.mode)) {
      std::ofstream file(to, std::ios::binary);
      for (const auto& [at, page] : inode.data.pages())
        file.seekp(static_cast<std::streamoff>(at)).write(page->data(), kPage);
      if (!file.flush()) throw CannotRun("--files: can't write " + to.string());
      fs::resize_file(to, inode.data.size());
    } else if (::mknod(to.c_str(), S_ISSOCK(inode.mode) ? S_IFSOCK : S_IFIFO, 0) != 0) {
      throw CannotRun("--files: can't make " + to.string());
    }
    // The user, or a repeated run, must be able to remove this copy.
    fs::permissions(to, fs::perms((inode.mode & 0777) | (S_ISDIR(inode.mode) ? S_IRWXU : 0)));
  }

  // A link into the exported folder leads into the copy.
  fs::path target_of(const fs::path& target, const fs::path& link) const {
    const fs::path inner = target.lexically_relative(from);
    if (inner.empty() || *inner.begin() == "..") return target;
    return (root / inner).lexically_relative(link.parent_path());
  }

  const FileSystem& disk;
  fs::path from, root;
  InodeId first_wanted = 0;
  std::map<InodeId, fs::path> copies = {};
};

void export_folder(FileSystem& disk, std::string_view from, InodeId first, const fs::path& to) {
  disk.collect_stores({});
  try {
    fs::remove_all(to);  // or a link of an earlier copy could lead a write out of the folder
    Exporter{disk, from, to, first}.copy(find_path(disk, {}, from, true).file.inode, to);
    // A program may have changed or copied a private file.
    if (fs::exists(to)) fs::permissions(to, fs::perms::owner_all);
  } catch (const fs::filesystem_error& error) {
    throw CannotRun(std::string("--files: ") + error.what());
  }
}

}  // namespace

void export_data(FileSystem disk, const fs::path& to) { export_folder(disk, kDataFolder, 0, to); }

void export_changes(FileSystem disk, InodeId first, const fs::path& to) {
  export_folder(disk, "/", first, to);
}

}  // namespace quorate::sim::program
