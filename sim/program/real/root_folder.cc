#include "sim/program/real/root_folder.h"

#include <sys/mount.h>
#include <sys/syscall.h>

#include "sim/linux/interface/machine_paths.h"
#include "sim/program/real/sandbox.h"

namespace quorate::sim::program::real {

namespace {

constexpr std::array kOnDisk{"/data", "/tmp", "/var"};
constexpr std::array kOfKernel{"/dev", "/proc", "/sys"};

bool is_in(const std::string& path, std::span<const char* const> folders) {
  return std::ranges::any_of(
      folders, [&](const std::string& one) { return (path + '/').starts_with(one + '/'); });
}

bool is_hidden(const fs::path& path) {
  return is_in(path, kOnDisk) || is_in(path, kMemoryFolders) || is_in(path, kOfKernel);
}

// Binds a file that the sandbox has made read-only. Sockets and pipes lead to the host, and are
// left out.
void show_read_only(const fs::path& from, const fs::path& to) {
  std::error_code none;
  const fs::file_status status = fs::symlink_status(from, none);
  if (fs::is_symlink(status)) return fs::copy_symlink(from, to, none);
  if (fs::is_directory(status))
    fs::create_directories(to);
  else if (!fs::is_regular_file(status) && !fs::is_character_file(status))
    return;
  else if (!fs::exists(fs::symlink_status(to)))
    put_text(to, "");
  bind_at(from, to);
}

}  // namespace

RootFolder::RootFolder(const System& system, Party machine, fs::path root, fs::path disk)
    : system_(system), root_(std::move(root)), disk_(std::move(disk)) {
  if (const Container* const container = system.container_of(machine)) {
    image_.emplace(*container, system.files_of(machine), root_, disk_, is_client(machine));
  } else {
    files_ = system.files_of(machine);
    for (const auto& [path, text] : kSettingsFiles) files_.emplace(path, text);
    if (system.project) project_.emplace(system, files_, root_, disk_);
  }
  fs::create_directories(root_ / "dev");
  for (const auto& [path, text] : files_) put_text(outside(path), text);
  empty();
  for (const char* const folder : {"data", "tmp", "var", "proc"})
    fs::create_directory(root_ / folder);
  for (const char* const path : {"/dev/null", "/dev/zero", "/dev/full", "/dev/random",
                                 "/dev/urandom", "/sys/devices/system/cpu"})
    show_read_only(path, outside(path));
  if (!image_ && !project_) show_host("/");
}

fs::path RootFolder::outside(const fs::path& path) const {
  const fs::path normal = path.lexically_normal();
  return (is_in(normal, kOnDisk) ? disk_ : root_) / normal.relative_path();
}

fs::path RootFolder::written_outside(const fs::path& path) const {
  return image_ || project_ ? disk_ / kChangedFiles / path.relative_path() : outside(path);
}

// A folder that has files of the machine shows the host's other files one by one.
void RootFolder::show_host(const fs::path& folder) const {
  std::error_code none;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, none)) {
    if (is_hidden(entry)) continue;
    if (fs::is_directory(outside(entry)))
      show_host(entry);
    else if (!fs::exists(outside(entry)))
      show_read_only(entry, outside(entry));
  }
}

void RootFolder::empty() const {
  if (image_) image_->empty();
  if (project_) project_->empty();
  for (const char* const folder : kOnDisk) fs::remove_all(outside(folder));
  for (const char* const folder : kDiskFolders) fs::create_directories(outside(folder));
  for (const auto& [path, text] : files_)
    if (is_in(path, kOnDisk)) put_text(outside(path), text);
  std::error_code none;
  for (const auto& [path, target] : kMachineLinks) fs::create_symlink(target, outside(path), none);
  empty_memory();
}

void RootFolder::empty_memory() const {
  for (const char* const folder : kMemoryFolders) {
    fs::remove_all(outside(folder));
    fs::create_directories(outside(folder));
    if (image_) fs::permissions(outside(folder), fs::perms(01777));
  }
  for (const auto& [path, text] : files_)
    if (is_in(path, kMemoryFolders)) put_text(outside(path), text);
}

fs::path RootFolder::mount_host() const {
  const auto inside = [this](const fs::path& path) { return root_ / path.relative_path(); };
  bind_at(root_, root_);
  for (const char* const folder : kOnDisk) bind_at(outside(folder), inside(folder));
  for (const std::string& folder : std::set(system_.folders.begin(), system_.folders.end())) {
    if (!is_hidden(folder) || (is_in(folder, kOfKernel) && !is_in(folder, kMemoryFolders)))
      continue;
    if (std::ranges::count(kDiskFolders, folder) + std::ranges::count(kMemoryFolders, folder) == 0)
      show_read_only(folder, inside(folder));
    else  // the machine's own, which must stay writable
      for (const fs::directory_entry& entry : fs::directory_iterator(folder))
        if (!files_.contains(entry.path())) show_read_only(entry, inside(entry));
  }
  return root_;
}

void RootFolder::enter(bool has_shared_folder) const {
  const fs::path root = image_ ? image_->mount() : project_ ? project_->mount() : mount_host();
  const auto inside = [&](const fs::path& path) { return root / path.relative_path(); };
  if (has_shared_folder) {
    const fs::path shared = fs::path(kWorkFolder) / "shared";
    for (const fs::path& folder : {shared, inside(kSharedFolder)}) fs::create_directories(folder);
    fs::permissions(shared, fs::perms::all);
    bind_at(shared, inside(kSharedFolder));
  }
  // If root runs quorate, a writable /proc would let programs change the host's settings.
  must(::mount("proc", inside("/proc").c_str(), "proc",
               MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr),
       "mount /proc");
  fs::current_path(root);
  must(::syscall(SYS_pivot_root, ".", "."), "change the root");
  must(::umount2(".", MNT_DETACH), "leave the host's root");
  fs::current_path("/");
  if (image_) image_->furnish();
}

}  // namespace quorate::sim::program::real
