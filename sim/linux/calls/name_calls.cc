// The calls that make, change and remove names, and those on a file's attributes.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>

#include "sim/linux/calls/disk_changes.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/watches.h"

namespace quorate::sim::program {

namespace {

constexpr int kNoFollow = AT_SYMLINK_NOFOLLOW;
// The headers of older kernels lack this number.
constexpr long kFchmodat2 = 452;

bool is_dots(const Found& found) { return found.name == "." || found.name == ".."; }

void require_same_sharing(FileRef one, FileRef other) {
  require(FileSystem::is_shared(one.inode) == FileSystem::is_shared(other.inode), EXDEV);
}

// ---- new names

long sys_mkdirat(Call& call, int directory, Path path, mode_t mode) {
  create_on_disk(call, call.find(directory, path, kNoFollow), S_IFDIR | (mode & 01777));
  return 0;
}
long sys_mkdir(Call& call, Path path, mode_t mode) {
  return sys_mkdirat(call, AT_FDCWD, path, mode);
}

long sys_mknodat(Call& call, int directory, Path path, mode_t mode) {
  const mode_t type = (mode & S_IFMT) == 0 ? S_IFREG : mode & S_IFMT;
  require(type == S_IFREG || type == S_IFIFO || type == S_IFSOCK, EPERM);
  create_on_disk(call, call.find(directory, path, kNoFollow), type | (mode & 07777));
  return 0;
}
long sys_mknod(Call& call, Path path, mode_t mode) {
  return sys_mknodat(call, AT_FDCWD, path, mode);
}

long sys_symlinkat(Call& call, Path target, int directory, Path path) {
  std::string text = call.text(target);
  require(!text.empty(), ENOENT);
  Inode& link =
      call.disk.edit(create_on_disk(call, call.find(directory, path, kNoFollow), S_IFLNK));
  link.mode |= 0777;
  link.target = std::move(text);
  return 0;
}
long sys_symlink(Call& call, Path target, Path path) {
  return sys_symlinkat(call, target, AT_FDCWD, path);
}

long sys_linkat(Call& call, int old_directory, Path old_path, int directory, Path path, int flags) {
  const FileRef file = call.for_change(call.find_existing(
      old_directory, old_path,
      (flags & AT_EMPTY_PATH) | ((flags & AT_SYMLINK_FOLLOW) != 0 ? 0 : kNoFollow)));
  const Found place = call.for_change(call.find(directory, path, kNoFollow));
  require(!place.file, EEXIST);
  require_changeable(call, place);
  require(file.inode != 0 && file.pid == 0, EXDEV);
  require_same_sharing(file, place.directory);
  const Inode& inode = call.disk.at(file.inode);
  require(!S_ISDIR(inode.mode), EPERM);
  const bool is_temporary = inode.parent != 0 && inode.name.empty();  // by O_TMPFILE
  require(inode.links > 0 || is_temporary, ENOENT);
  link_on_disk(call, place, file.inode);
  return 0;
}
long sys_link(Call& call, Path old_path, Path path) {
  return sys_linkat(call, AT_FDCWD, old_path, AT_FDCWD, path, 0);
}

// ---- removing and renaming

long sys_unlinkat(Call& call, int directory, Path path, int flags) {
  require((flags & ~AT_REMOVEDIR) == 0, EINVAL);
  const Found found = call.for_change(call.find(directory, path, kNoFollow));
  require(static_cast<bool>(found.file), ENOENT);
  const bool is_directory = S_ISDIR(mode_of(call.disk, found.file));
  require(is_directory == (flags != 0), is_directory ? EISDIR : ENOTDIR);
  require(!is_dots(found), found.name == "." ? EINVAL : ENOTEMPTY);
  require_changeable(call, found);
  require(!is_directory || list_directory(call.disk, found.file).empty(), ENOTEMPTY);
  unlink_on_disk(call, found);
  return 0;
}
long sys_unlink(Call& call, Path path) { return sys_unlinkat(call, AT_FDCWD, path, 0); }
long sys_rmdir(Call& call, Path path) { return sys_unlinkat(call, AT_FDCWD, path, AT_REMOVEDIR); }

bool lies_below(const FileSystem& disk, InodeId directory, InodeId above) {
  while (directory != above && directory != FileSystem::kRoot)
    directory = disk.at(directory).parent;
  return directory == above;
}

long sys_renameat2(Call& call, int old_directory, Path old_path, int directory, Path path,
                   unsigned flags) {
  const bool exchanges = flags == RENAME_EXCHANGE;
  require(exchanges || (flags & ~RENAME_NOREPLACE) == 0, EINVAL);
  const Found from = call.for_change(call.find(old_directory, old_path, kNoFollow));
  const Found to = call.for_change(call.find(directory, path, kNoFollow));
  require(!is_dots(from) && !is_dots(to), EBUSY);
  require(from.file && (to.file || !exchanges), ENOENT);
  require(!to.file || flags != RENAME_NOREPLACE, EEXIST);
  require_changeable(call, from);
  require_changeable(call, to);
  require_same_sharing(from.file, to.directory);
  if (from.file == to.file) return 0;
  const bool is_directory = S_ISDIR(mode_of(call.disk, from.file));
  require(is_directory || exchanges || !to.must_be_directory, ENOTDIR);
  require(!lies_below(call.disk, to.directory.inode, from.file.inode), EINVAL);
  require(!exchanges || !lies_below(call.disk, from.directory.inode, to.file.inode), EINVAL);
  if (to.file && !exchanges) {
    require(is_directory == S_ISDIR(mode_of(call.disk, to.file)), is_directory ? ENOTDIR : EISDIR);
    require(!is_directory || list_directory(call.disk, to.file).empty(), ENOTEMPTY);
  }
  // A folder's entry ".." changes, too.
  if (call.disk.is_of_test() && from.directory != to.directory)
    for (const FileRef moved : {from.file, exchanges ? to.file : from.file})
      if (S_ISDIR(mode_of(call.disk, moved))) call.require_permission(moved, W_OK);
  rename_on_disk(call, from, to, exchanges);
  return 0;
}
long sys_renameat(Call& call, int old_directory, Path old_path, int directory, Path path) {
  return sys_renameat2(call, old_directory, old_path, directory, path, 0);
}
long sys_rename(Call& call, Path old_path, Path path) {
  return sys_renameat2(call, AT_FDCWD, old_path, AT_FDCWD, path, 0);
}

// ---- looking

long sys_faccessat2(Call& call, int directory, Path path, int wanted, int flags) {
  require((wanted & ~(R_OK | W_OK | X_OK)) == 0, EINVAL);
  const FileRef file = call.find(directory, path, flags).file;
  if (!file) return -ENOENT;
  if ((wanted & W_OK) != 0) require_writable(call, file);
  // A node may search any folder, but is not told so.
  require(call.disk.is_of_test() || (wanted & X_OK) == 0 || (mode_of(call.disk, file) & 0111) != 0,
          EACCES);
  call.require_permission(file, wanted);
  return 0;
}
long sys_faccessat(Call& call, int directory, Path path, int wanted) {
  return sys_faccessat2(call, directory, path, wanted, 0);
}
long sys_access(Call& call, Path path, int wanted) {
  return sys_faccessat2(call, AT_FDCWD, path, wanted, 0);
}

long sys_readlinkat(Call& call, int directory, Path path, Address to, int size) {
  require(size > 0, EINVAL);
  const FileRef link = call.find_existing(directory, path, kNoFollow);
  require(S_ISLNK(mode_of(call.disk, link)), EINVAL);
  const std::string target = target_of(call.disk, link, call.viewpoint()).substr(0, size);
  call.write(to, target);
  return std::ssize(target);
}
long sys_readlink(Call& call, Path path, Address to, int size) {
  return sys_readlinkat(call, AT_FDCWD, path, to, size);
}

// ---- the working directory

long enter_directory(Call& call, FileRef directory) {
  require(S_ISDIR(mode_of(call.disk, directory)), ENOTDIR);
  call.require_permission(directory, X_OK);
  call.process.directory = directory;
  return 0;
}
long sys_chdir(Call& call, Path path) {
  return enter_directory(call, call.find_existing(AT_FDCWD, path, 0));
}
long sys_fchdir(Call& call, int descriptor) {
  return enter_directory(call, call.file_as<DiskFile>(descriptor, ENOTDIR).file);
}

long sys_getcwd(Call& call, Address to, std::size_t size) {
  const FileRef directory = call.process.directory;
  require(directory.inode == 0 || call.disk.at(directory.inode).links > 0, ENOENT);
  std::string path = path_of(call.disk, directory);
  if (const std::string root = path_of(call.disk, call.process.root); root != "/")
    path = path == root                   ? "/"
           : path.starts_with(root + '/') ? path.substr(root.size())
                                          : "(unreachable)" + path;
  path += '\0';
  require(path.size() <= size, ERANGE);
  call.write(to, path);
  return std::ssize(path);
}

// ---- attributes

long set_mode(Call& call, FileRef file, mode_t mode) {
  file = call.for_change(file);
  require_on_disk(call, file);
  const Credentials& own = call.process.credentials;
  require(own.is_privileged || owner_of(call.disk, file).user == own.user.effective, EPERM);
  call.disk.edit(file.inode).mode = (mode_of(call.disk, file) & S_IFMT) | (mode & 07777);
  call.disk.edit(file.inode).has_own_mode = true;
  notify_of_file(call.kernel, call.machine, file.inode, IN_ATTRIB);
  return 0;
}
long sys_fchmodat(Call& call, int directory, Path path, mode_t mode) {
  return set_mode(call, call.find_existing(directory, path, 0), mode);
}
long sys_fchmodat2(Call& call, int directory, Path path, mode_t mode, int flags) {
  require((flags & ~(kNoFollow | AT_EMPTY_PATH)) == 0, EINVAL);
  const FileRef file = call.find_existing(directory, path, flags);
  require(!S_ISLNK(mode_of(call.disk, file)), EOPNOTSUPP);
  return set_mode(call, file, mode);
}
long sys_chmod(Call& call, Path path, mode_t mode) {
  return sys_fchmodat(call, AT_FDCWD, path, mode);
}
long sys_fchmod(Call& call, int descriptor, mode_t mode) {
  const DiskFile* const file = call.file(descriptor).as<DiskFile>();
  return file == nullptr ? 0 : set_mode(call, file->file, mode);
}

// `sed -i`, `cp -p` and `install` offer a file's mode as an access control list, and call chmod()
// if the file system has no such lists. They lose nothing by that, so it is not reported.
long sys_setxattr(Call& call, Address /*file*/, Path name, Address /*value*/, std::size_t size) {
  constexpr std::size_t kSizeOfModeAsList = 4 + 3 * 8;  // a header; owner, group and others
  if (size > kSizeOfModeAsList || !call.text(name).starts_with("system.posix_acl_"))
    call.kernel.observer().meets_limit(static_cast<long>(call.thread.registers.rax));
  return returns<-EOPNOTSUPP>(call);
}

// -1 leaves an id as it is. Without `file` it is a pipe or the like, whose owner is the caller.
long set_owner(Call& call, FileRef file, int user, int group) {
  const Credentials& own = call.process.credentials;
  const bool is_kept = file && (file.installed == nullptr || call.disk.may_change(*file.installed));
  const FileOwner old = is_kept ? owner_of(call.disk, file) : own.owner();
  const FileOwner wanted{user == -1 ? old.user : user, group == -1 ? old.group : group};
  require(own.is_privileged || (user == -1 && group == -1) ||
              (old.user == own.user.effective && wanted.user == old.user &&
               (wanted.group == old.group || own.is_in(wanted.group))),
          EPERM);
  if (!is_kept || wanted == old) return 0;
  file = call.for_change(file);
  call.disk.edit(file.inode).owner = wanted;
  notify_of_file(call.kernel, call.machine, file.inode, IN_ATTRIB);
  return 0;
}
long sys_fchownat(Call& call, int directory, Path path, int user, int group, int flags) {
  return set_owner(call, call.find_existing(directory, path, flags), user, group);
}
long sys_chown(Call& call, Path path, int user, int group) {
  return sys_fchownat(call, AT_FDCWD, path, user, group, 0);
}
long sys_lchown(Call& call, Path path, int user, int group) {
  return sys_fchownat(call, AT_FDCWD, path, user, group, kNoFollow);
}
long sys_fchown(Call& call, int descriptor, int user, int group) {
  const DiskFile* const file = call.file(descriptor).as<DiskFile>();
  return set_owner(call, file == nullptr ? FileRef() : file->file, user, group);
}

std::int64_t file_time(Call& call, timespec given, std::int64_t old_ns) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  constexpr std::int64_t kEarliest = -(1L << 30), kLatest = 1L << 33;  // nanoseconds would overflow
  if (given.tv_nsec == UTIME_OMIT) return old_ns;
  const std::int64_t epoch = call.kernel.settings.epoch_seconds;
  if (given.tv_nsec == UTIME_NOW) return call.clock_ns(CLOCK_REALTIME) - epoch * kSecond;
  require(given.tv_nsec >= 0 && given.tv_nsec < kSecond, EINVAL);
  return (std::clamp(given.tv_sec, kEarliest, kLatest) - epoch) * kSecond + given.tv_nsec;
}

long sys_utimensat(Call& call, int directory, Path path, Address times, int flags) {
  const FileRef file =
      call.for_change(path == Path{} ? call.file_as<DiskFile>(directory, EINVAL).file
                                     : call.find_existing(directory, path, flags));
  require_on_disk(call, file);
  constexpr timespec kNow{0, UTIME_NOW};
  const auto [read, written] =
      times == 0 ? std::array{kNow, kNow} : call.get<std::array<timespec, 2>>(times);
  if (read.tv_nsec == UTIME_OMIT && written.tv_nsec == UTIME_OMIT) return 0;
  Inode& inode = call.disk.edit(file.inode);
  std::tie(inode.accessed_ns, inode.modified_ns) = std::pair(
      file_time(call, read, inode.accessed_ns), file_time(call, written, inode.modified_ns));
  notify_of_file(call.kernel, call.machine, file.inode, IN_ATTRIB);
  return 0;
}

long sys_umask(Call& call, mode_t mask) { return std::exchange(call.process.umask, mask & 0777); }

}  // namespace

CallRows name_calls() {
  CallRows rows{row<sys_mkdir>(SYS_mkdir),
                row<sys_mkdirat>(SYS_mkdirat),
                row<sys_mknod>(SYS_mknod),
                row<sys_mknodat>(SYS_mknodat),
                row<sys_symlink>(SYS_symlink),
                row<sys_symlinkat>(SYS_symlinkat),
                row<sys_link>(SYS_link),
                row<sys_linkat>(SYS_linkat),
                row<sys_unlink>(SYS_unlink),
                row<sys_unlinkat>(SYS_unlinkat),
                row<sys_rmdir>(SYS_rmdir),
                row<sys_rename>(SYS_rename),
                row<sys_renameat>(SYS_renameat),
                row<sys_renameat2>(SYS_renameat2),
                row<sys_access>(SYS_access),
                row<sys_faccessat>(SYS_faccessat),
                row<sys_faccessat2>(SYS_faccessat2),
                row<sys_readlink>(SYS_readlink),
                row<sys_readlinkat>(SYS_readlinkat),
                row<sys_chdir>(SYS_chdir),
                row<sys_fchdir>(SYS_fchdir),
                row<sys_getcwd>(SYS_getcwd),
                row<sys_chmod>(SYS_chmod),
                row<sys_fchmod>(SYS_fchmod),
                row<sys_fchmodat>(SYS_fchmodat),
                row<sys_fchmodat2>(kFchmodat2),
                row<sys_chown>(SYS_chown),
                row<sys_lchown>(SYS_lchown),
                row<sys_fchown>(SYS_fchown),
                row<sys_fchownat>(SYS_fchownat),
                row<sys_utimensat>(SYS_utimensat),
                row<sys_umask>(SYS_umask)};
  constexpr const char* kNoAttributes = "fails with EOPNOTSUPP: there are no extended attributes";
  for (long number = SYS_setxattr; number <= SYS_fremovexattr; ++number)
    rows.push_back(number <= SYS_fsetxattr
                       ? with_gaps(row<sys_setxattr>(number), kNoAttributes)
                       : partial(row<returns<-EOPNOTSUPP>>(number), kNoAttributes));
  return rows;
}

}  // namespace quorate::sim::program
