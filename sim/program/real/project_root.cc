#include "sim/program/real/project_root.h"

#include <mntent.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "sim/linux/interface/machine_paths.h"
#include "sim/program/real/image_root.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program::real {

namespace {

bool lies_within(const std::string& path, const std::string& folder) {
  return (path + '/').starts_with(folder + '/');
}

std::set<std::string> host_mount_points() {
  std::set<std::string> all;
  FILE* const table = ::setmntent("/proc/self/mounts", "re");
  must(table == nullptr ? -1 : 0, "read the table of mounts");
  while (const mntent* const entry = ::getmntent(table)) all.insert(entry->mnt_dir);
  ::endmntent(table);
  return all;
}

}  // namespace

ProjectRoot::ProjectRoot(const System& system, TextsByName files, fs::path own,
                         const fs::path& disk)
    : project_(*system.project),
      files_(std::move(files)),
      own_(std::move(own)),
      root_(own_ / "project"),
      changes_(disk / kChangedFiles),
      work_(disk / "work"),
      mount_points_(host_mount_points()) {
  for (const fs::directory_entry& entry : fs::directory_iterator("/"))
    if (!starts_with_any(entry.path().string() + '/',
                         {"/data/", "/dev/", "/proc/", "/run/", "/sys/", "/tmp/", "/var/"}))
      shown_.insert(entry.path());
  for (const std::string& folder : std::set(system.folders.begin(), system.folders.end()))
    if (folder != "/" && !is_visible(folder) && !starts_with_any(folder, {"/proc", "/sys"}))
      shown_.insert(folder);
}

bool ProjectRoot::is_visible(const std::string& path) const {
  const auto has_it = std::bind_front(lies_within, path);
  return std::ranges::any_of(shown_, has_it) && std::ranges::none_of(project_.hidden, has_it);
}

// An overlay keeps the owners of the host's files, and the programs' user may be none of them. So
// that user gets its own copy of whatever it has changed in the simulated run.
void ProjectRoot::empty() const {
  for (const fs::path& folder : {changes_, work_}) fs::remove_all(folder);
  for (const char* const folder : kDiskFolders) fs::create_directories(stored(folder));
  for (const char* const folder : {"dev", "proc", "run", "sys"})
    fs::create_directory(stored(folder));
  fs::create_directories(stored(project_.folder));
  for (const fs::path path : project_.changed) {
    fs::create_directories(stored(path.parent_path()));
    if (fs::is_directory(fs::symlink_status(path)))
      fs::create_directory(stored(path), path);
    else if (fs::is_regular_file(fs::symlink_status(path)))
      fs::copy_file(path, stored(path));
  }
  for (const auto& [path, text] : files_) put_text(stored(path), text);
  for (const fs::path path : project_.hidden) {
    if (!is_visible(path.parent_path()) || fs::exists(stored(path))) continue;
    fs::create_directories(stored(path.parent_path()));
    must(::mknod(stored(path).c_str(), S_IFCHR, 0), "hide " + path.string());  // a whiteout
  }
  fs::create_symlink("/run", stored("/var/run"));
}

// An overlay does not show the mounts below its folder, so such a folder is shown entry by entry.
// Where an overlay fails, as on some file systems, the host's files stay read-only.
void ProjectRoot::show(const fs::path& path, int& overlays) const {
  if (!is_visible(path) || files_.contains(path)) return;
  std::error_code none;
  const fs::path place = root_ / path.relative_path();
  const fs::file_status status = fs::symlink_status(path, none);
  if (fs::is_symlink(status)) return fs::copy_symlink(path, place, none);
  // A program may have put a link there, which would lead out of the machine.
  if (fs::weakly_canonical(place) != place) return;
  if (fs::is_regular_file(status) && !std::ranges::binary_search(project_.changed, path.string())) {
    put_text(place, "");
    bind_at(path, place);
  }
  if (!fs::is_directory(status)) return;
  fs::create_directories(place);
  if (const auto next = mount_points_.upper_bound(path.string() + '/');
      next != mount_points_.end() && lies_within(*next, path)) {
    for (const fs::directory_entry& entry : fs::directory_iterator(path, none))
      show(entry, overlays);
    return;
  }
  const fs::path work = work_ / std::to_string(overlays++);
  for (const fs::path& folder : {work, stored(path)}) fs::create_directories(folder);
  const auto escaped = [](const std::string& folder) { return with_backslashes(folder, "\\,:"); };
  const std::string options = "userxattr,lowerdir=" + escaped(path) +
                              ",upperdir=" + escaped(stored(path)) + ",workdir=" + work.string();
  const int result =
      ::mount("overlay", place.c_str(), "overlay", MS_NOSUID | MS_NODEV, options.c_str());
  if (lies_within(project_.folder, path)) must(result, "mount the project as an overlay");
  if (result != 0) bind_at(path, place);
}

fs::path ProjectRoot::mount() const {
  fs::create_directories(root_);
  bind_at(changes_, root_);
  for (const char* const folder : {"dev", "run", "sys"}) bind_at(own_ / folder, root_ / folder);
  int overlays = 0;
  for (const std::string& path : shown_) show(path, overlays);
  return root_;
}

}  // namespace quorate::sim::program::real
