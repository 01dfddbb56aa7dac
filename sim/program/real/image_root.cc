#include "sim/program/real/image_root.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "sim/linux/interface/machine_paths.h"

namespace quorate::sim::program::real {

namespace {

// Between mount() and furnish() it has the sources of the mounts, and the machine's disk.
constexpr const char* kSources = "/dev/sources";
constexpr const char* kFurnishedMark = "furnished";

void give_to(const fs::path& path, FileOwner owner) {
  must(::lchown(path.c_str(), owner.user, owner.group),
       "give " + path.string() + " to the user " + std::to_string(owner.user));
}

void copy_mount(const fs::path& from, const fs::path& to, FileOwner owner) {
  fs::create_directories(to.parent_path());
  fs::remove_all(to);
  fs::copy(from, to, fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  give_to(to, owner);
  if (fs::is_directory(to))
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(to))
      give_to(entry, owner);
}

// What the disk has in that folder are other mounts and `files`, which stay visible.
void mount_tmpfs(const fs::path& place) {
  fs::current_path(place);
  must(::mount("tmpfs", place.c_str(), "tmpfs", 0, nullptr), "mount a tmpfs");
  for (const fs::directory_entry& entry : fs::directory_iterator(".")) {
    const fs::path name = entry.path().filename();
    entry.is_directory() ? void(fs::create_directory(place / name)) : put_text(place / name, "");
    bind_at(name, place / name);
  }
  fs::current_path("/");
}

}  // namespace

ImageRoot::ImageRoot(const Container& container, TextsByName files, fs::path own, fs::path disk,
                     bool is_short_lived)
    : container_(container),
      files_(std::move(files)),
      own_(std::move(own)),
      disk_(std::move(disk)),
      is_short_lived_(is_short_lived) {}

// The folders for mounts are real ones, which hide any link that the image has there.
void ImageRoot::empty() const {
  for (const char* const name : {kChangedFiles, "work", kFurnishedMark})
    fs::remove_all(disk_ / name);
  for (const char* const folder : {"dev", "proc", "sys", "here"})
    fs::create_directories(disk_ / kChangedFiles / folder);
  fs::create_directory(disk_ / "work");
}

fs::path ImageRoot::mount() const {
  const fs::path root = own_ / "image", sources = own_.string() + kSources;
  fs::create_directories(root);
  fs::current_path(container_.image->root);  // its name may have commas
  const std::string options = "userxattr,lowerdir=.,upperdir=" + (disk_ / kChangedFiles).string() +
                              ",workdir=" + (disk_ / "work").string();
  must(::mount("overlay", root.c_str(), "overlay", MS_NOSUID | MS_NODEV, options.c_str()),
       "mount an image as an overlay");
  for (const char* const folder : {"dev", "sys"}) bind_at(own_ / folder, root / folder);
  bind_at(container_.here, root.string().append(kHereFolder));
  const fs::path inner = root.string() + kSources;
  fs::create_directories(sources);
  must(::mount("tmpfs", inner.c_str(), "tmpfs", 0, nullptr), "mount a tmpfs");
  fs::create_directory(inner / "disk");
  bind_at(disk_, inner / "disk");
  int number = 0;
  for (const auto& [place, one] : container_.mounts) {
    const fs::path source = inner / std::to_string(number++);
    fs::is_regular_file(one.source) ? put_text(source, "") : void(fs::create_directory(source));
    if (!one.source.empty()) bind_at(one.source, source);
  }
  return root;
}

// To give a file away copies it. A client starts often, and does as well with root's readable
// files.
void ImageRoot::give_owners(const std::string& folder) const {
  for (const auto& [path, attributes] : container_.image->attributes) {
    if (!(path + '/').starts_with(folder + '/')) continue;
    struct stat status {};
    if (is_machines_own(path) || ::lstat(path.c_str(), &status) != 0) continue;
    if (is_short_lived_ && S_ISREG(status.st_mode) && (attributes.permissions & S_IROTH) != 0)
      continue;
    give_to(path, attributes.owner);
    if (!S_ISLNK(status.st_mode)) fs::permissions(path, fs::perms(attributes.permissions));
  }
}

void ImageRoot::add_mount(const std::string& place, const Mount& one,
                          const fs::path& source) const {
  if (one.kind == Mount::Kind::host) return copy_mount(source, place, container_.user.ids);
  copy_mount(source, fs::weakly_canonical(place),
             one.source.empty() ? container_.user.ids : FileOwner());
  give_owners(place);
}

void ImageRoot::furnish() const {
  const fs::path sources = kSources, mark = sources / "disk" / kFurnishedMark;
  if (!fs::exists(mark)) {
    give_owners("");
    if (fs::create_directory("/tmp")) fs::permissions("/tmp", fs::perms(01777));
    int number = 0;
    for (const auto& [place, one] : container_.mounts)
      add_mount(place, one, sources / std::to_string(number++));
    for (const std::string& volume : container_.volumes)
      if (fs::create_directories(volume)) give_to(volume, container_.user.ids);
    for (const auto& [path, text] : files_) {
      fs::remove(path);
      put_text(path, text);
      if (!path.starts_with("/etc/")) give_to(path, container_.user.ids);
    }
    put_text(mark, "");
    must(::syncfs(Fd(::open(mark.c_str(), O_RDONLY | O_CLOEXEC)).get()), "sync a disk");
  }
  for (const auto& [place, one] : container_.mounts)
    if (one.kind == Mount::Kind::memory) mount_tmpfs(place);
  must(::umount2(kSources, MNT_DETACH), "hide the sources of mounts");
}

}  // namespace quorate::sim::program::real
