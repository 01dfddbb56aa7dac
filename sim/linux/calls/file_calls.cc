// Opening files, and what can be done to an open one besides reading and writing.
#include <dirent.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <cstring>

#include "sim/linux/calls/disk_changes.h"
#include "sim/linux/calls/generated_files.h"
#include "sim/linux/calls/python_folder.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/kernel/mappings.h"
#include "sim/linux/kernel/watches.h"

namespace quorate::sim::program {

namespace {

// The SDKs take it for a regular file, which they truncate and sync.
bool is_for_assertions(const Call& call, int descriptor) {
  const DiskFile* const on_disk = call.file(descriptor).as<DiskFile>();
  return on_disk != nullptr && on_disk->file.inode != 0 &&
         call.disk.at(on_disk->file.inode).special == Special::assertions;
}

void tell_of_miss(const Call& call, const Found& found) {
  if (call.process.command.traits.notes_missing_files)
    call.kernel.observer().file_not_found(path_in(call, found));
}

// ---- opening

// An end of a named pipe has its descriptor while it waits for the other end to be opened.
long wait_for_other_end(Call& call, int descriptor) {
  const PipeEnd& end = call.file_as<PipeEnd>(descriptor, EBADF);
  const Pipe& pipe = call.machine.pipes.at(end.pipe);
  const int flags = call.file(descriptor).flags;
  if ((flags & O_NONBLOCK) != 0 ||
      end.lonely_after != ((flags & O_ACCMODE) == O_RDONLY ? pipe.writers_ever : pipe.readers_ever))
    return descriptor;
  call.thread.wait.progress = descriptor;
  const long waits = call.wait(Until::news);
  if (waits != kWaits) call.kernel.close(call.machine, call.process, descriptor);
  return waits;
}

long open_pipe(Call& call, std::uint64_t number, int flags) {
  const bool reads = (flags & O_ACCMODE) != O_WRONLY, writes = (flags & O_ACCMODE) != O_RDONLY;
  PipeEnd end{number};
  const bool is_named = number >= Pipe::kNamed;
  Pipe& pipe = call.machine.pipes[end.pipe];
  require(reads || !is_named || pipe.readers > 0 || (flags & O_NONBLOCK) == 0, ENXIO);
  if (reads) ++pipe.readers, ++pipe.readers_ever;
  if (writes) ++pipe.writers, ++pipe.writers_ever;
  if (is_named && pipe.readers == 0) end.lonely_after = pipe.readers_ever;
  if (is_named && pipe.writers == 0) end.lonely_after = pipe.writers_ever;
  call.kernel.agenda.stir(call.machine.party);
  return wait_for_other_end(call, call.install(end, flags));
}

// By its link in /proc/PID/fd.
long open_again(Call& call, const OpenFile& file, int flags) {
  if (const auto* const end = std::get_if<PipeEnd>(&file.what))
    return open_pipe(call, end->pipe, flags);
  require(std::holds_alternative<Log>(file.what), ENXIO);
  return call.install(Log(), (flags & ~O_ACCMODE) | O_WRONLY);
}

long open_temporary(Call& call, FileRef directory, int flags, mode_t mode) {
  require((flags & O_ACCMODE) != O_RDONLY && (flags & O_CREAT) == 0, EINVAL);
  require(static_cast<bool>(directory), ENOENT);
  require(S_ISDIR(mode_of(call.disk, directory)), ENOTDIR);
  directory = call.for_change(directory);
  require_changeable(call, {directory, {}, {}});
  const InodeId id = create_unnamed(call, directory.inode, S_IFREG | (mode & 07777));
  if ((flags & O_EXCL) == 0) call.disk.edit(id).parent = directory.inode;
  return call.install(DiskFile{{id}}, flags & ~(O_EXCL | O_TRUNC));
}

// Only what the programs have changed on the disk.
bool fails_to_open(const Call& call, FileRef file) {
  if (!call.kernel.observer().watches_calls || file.inode == 0) return false;
  const Inode& inode = call.disk.at(file.inode);
  return (S_ISREG(inode.mode) || S_ISDIR(inode.mode)) && inode.modified_ns != 0 &&
         !inode.is_in_memory && inode.special == Special::none &&
         call.kernel.disks().fails_open(call);
}

long sys_openat(Call& call, int directory, Path path, int flags, mode_t mode) {
  constexpr int kOnlyForOpening = O_CREAT | O_EXCL | O_TRUNC | O_NOCTTY;
  if (call.thread.wait.has_begun)
    return wait_for_other_end(call, static_cast<int>(call.thread.wait.progress));
  const bool is_exclusive = (flags & O_CREAT) != 0 && (flags & O_EXCL) != 0;
  const bool writes = (flags & O_ACCMODE) != O_RDONLY;
  const Found found = call.find(
      directory, path, is_exclusive || (flags & O_NOFOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0);
  if ((flags & O_TMPFILE) == O_TMPFILE) return open_temporary(call, found.file, flags, mode);
  require(!found.file || !is_exclusive, EEXIST);
  if (!found.file && (flags & O_CREAT) == 0) {
    tell_of_miss(call, found);
    return -ENOENT;  // too frequent to be thrown
  }
  require(found.file || !found.must_be_directory, EISDIR);
  DiskFile opened{found.file ? found.file
                             : FileRef{create_on_disk(call, found, S_IFREG | (mode & 07777))}};
  const std::uint32_t type = mode_of(call.disk, opened.file) & S_IFMT;
  require(type == S_IFDIR || (flags & O_DIRECTORY) == 0, ENOTDIR);
  opened.has_absolute_name = type == S_IFDIR && call.text(path).starts_with('/');
  if ((flags & O_PATH) == 0) {
    if (const OpenFile* const other = opened_as(call.disk, opened.file, call.viewpoint());
        other != nullptr && (flags & O_NOFOLLOW) == 0)
      return open_again(call, *other, flags & ~kOnlyForOpening);
    require(type != S_IFLNK, ELOOP);
    require(type != S_IFSOCK, ENXIO);
    require(type != S_IFDIR || !(writes || (flags & O_CREAT) != 0), EISDIR);
    if (found.file && (flags & O_ACCMODE) != O_WRONLY) call.require_permission(found.file, R_OK);
    require(!found.file || !fails_to_open(call, found.file), EIO);
    if (found.file && (writes || (flags & O_TRUNC) != 0)) {
      require_writable(call, found.file);
      opened.file = call.for_change(found.file);
    }
    if (type == S_IFIFO && opened.file.inode != 0)
      return open_pipe(call, Pipe::kNamed + opened.file.inode, flags & ~kOnlyForOpening);
  }
  if (const InodeId inode = opened.file.inode; inode != 0) {
    if (type == S_IFREG && call.disk.at(inode).special == Special::generated)
      opened.text = generated_text(call, opened.file);
    notify_of_file(call.kernel, call.machine, inode, IN_OPEN);
    if ((flags & O_TRUNC) != 0 && call.disk.at(inode).data.size() > 0)
      resize_on_disk(call, inode, 0);
  }
  return call.install(std::move(opened), flags & ~kOnlyForOpening);
}
long sys_open(Call& call, Path path, int flags, mode_t mode) {
  return sys_openat(call, AT_FDCWD, path, flags, mode);
}
long sys_creat(Call& call, Path path, mode_t mode) {
  return sys_open(call, path, O_CREAT | O_WRONLY | O_TRUNC, mode);
}

long sys_memfd_create(Call& call, Address /*name*/, unsigned flags) {
  const FileRef file{call.disk.create(S_IFREG | 0777)};
  call.disk.edit(file.inode).is_in_memory = true;
  call.disk.edit(file.inode).owner = call.process.credentials.owner();
  return call.install(DiskFile{file}, O_RDWR | ((flags & MFD_CLOEXEC) != 0 ? O_CLOEXEC : 0));
}

// ---- status

// By the number of a pseudo-terminal glibc flushes each line, so quorate has it in time. isatty()
// says no, so most programs print no colours.
constexpr dev_t kTerminal = 136 << 8;

std::uint64_t number_of(const FileSystem& disk, FileRef file) {
  if (file.installed != nullptr) return file.installed->number;
  if (const InstalledFile* const origin = disk.at(file.inode).origin) return origin->number;
  return disk.at(file.inode).number + (std::uint64_t{1} << 32) * file.pid;
}

// Linux's numbers. daemon() gives up if /dev/null has another.
dev_t device_of(const FileSystem& disk, InodeId file) {
  switch (disk.at(file).special) {
    case Special::null: return makedev(1, 3);
    case Special::zero: return makedev(1, 5);
    case Special::full: return makedev(1, 7);
    case Special::random: return makedev(1, disk.path_of(file) == "/dev/random" ? 8 : 9);
    case Special::assertions: return kTerminal;
    default: return 0;
  }
}

// Backdated files keep their order, as nanoseconds, so that make rebuilds what it should. Python's
// sources and Java's jars keep their times, which compiled files and class archives must match.
timespec time_of_installed(const Call& call, const InstalledFile& file) {
  const MachineSettings& settings = call.kernel.settings;
  const std::int64_t latest = settings.epoch_seconds - 1;
  if (!settings.backdates_files || file.modified_s <= latest || !call.disk.may_change(file) ||
      file.path.ends_with(".py") || file.path.ends_with(".jar"))
    return {file.modified_s, 0};
  return {latest, std::min<std::int64_t>(file.modified_s - latest, 999'999'999)};
}

// To find the stores of a mapping takes long, so a file that can get more of them has no holes.
std::uint64_t allocated_bytes(const Call& call, InodeId id) {
  if (const Inode& file = call.disk.at(id);
      file.may_have_stores && file.extents.bytes_within() < file.data.size()) {
    if (FileSystem::is_shared(id) || is_mapped(call.machine, id, {}, PROT_WRITE))
      return file.data.size();
    call.disk.collect_mapped_writes(id, call.now());
    call.disk.edit(id).may_have_stores = false;
  }
  return call.disk.at(id).extents.bytes_within();
}

struct stat status_of(const Call& call, FileRef file) {
  struct stat status {};
  status.st_ino = number_of(call.disk, file);
  status.st_mode = mode_of(call.disk, file);
  status.st_size = static_cast<off_t>(size_of(call.disk, file));
  status.st_blksize = kPage;
  status.st_blocks = static_cast<blkcnt_t>(page_up(status.st_size) / 512);
  const auto process = call.machine.processes.find(file.pid);
  const FileOwner owner = process == call.machine.processes.end()
                              ? owner_of(call.disk, file)
                              : process->second.credentials.owner();
  status.st_uid = owner.user;
  status.st_gid = owner.group;
  if (file.installed != nullptr) {
    status.st_dev = call.disk.may_change(*file.installed) ? 2 : 1;
    status.st_nlink = 1;
    status.st_atim = status.st_mtim = time_of_installed(call, *file.installed);
  } else {
    const std::uint64_t allocated = allocated_bytes(call, file.inode);
    const Inode& inode = call.disk.at(file.inode);
    status.st_dev = FileSystem::is_shared(file.inode) ? 5 : inode.is_in_memory ? 4 : 2;
    status.st_rdev = device_of(call.disk, file.inode);
    if (S_ISREG(inode.mode)) status.st_blocks = static_cast<blkcnt_t>(page_up(allocated) / 512);
    status.st_nlink = inode.links;
    const std::int64_t epoch_ns = call.kernel.settings.epoch_seconds * 1'000'000'000;
    status.st_mtim = timespec_of(epoch_ns + inode.modified_ns);
    status.st_atim = timespec_of(epoch_ns + inode.accessed_ns);
    if (inode.origin != nullptr && inode.modified_ns == 0)
      status.st_atim = status.st_mtim = time_of_installed(call, *inode.origin);
  }
  status.st_ctim = status.st_mtim;
  return status;
}

struct stat status_of(const Call& call, OpenFile& file) {
  if (const DiskFile* const on_disk = file.as<DiskFile>()) return status_of(call, on_disk->file);
  const PipeEnd* const end = file.as<PipeEnd>();
  if (end != nullptr && end->pipe >= Pipe::kNamed)
    return status_of(call, FileRef{static_cast<InodeId>(end->pipe)});
  struct stat status {};
  status.st_mode = file.as<SocketEnd>() != nullptr ? S_IFSOCK | 0777
                   : file.as<PipeEnd>() != nullptr ? S_IFIFO | 0600
                   : file.as<Log>() != nullptr     ? S_IFCHR | 0600
                                                   : 0600;
  if (file.as<Log>() != nullptr) status.st_rdev = kTerminal;
  status.st_dev = 3;
  status.st_ino = end != nullptr ? end->pipe : file.number;
  status.st_nlink = 1;
  status.st_uid = call.process.credentials.user.effective;
  status.st_gid = call.process.credentials.group.effective;
  status.st_blksize = kPage;
  return status;
}

// Nothing: it is not there.
std::optional<struct stat> status_at(const Call& call, int directory, Path path, int flags) {
  require((flags & ~(AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT)) == 0, EINVAL);
  if ((flags & AT_EMPTY_PATH) != 0 && directory != AT_FDCWD && call.text(path).empty())
    return status_of(call, call.file(directory));
  const Found found = call.find(directory, path, flags);
  const FileRef file = found.file;
  if (!file) {
    tell_of_miss(call, found);
    return {};
  }
  const OpenFile* const opened = file.pid == 0 || (flags & AT_SYMLINK_NOFOLLOW) != 0
                                     ? nullptr
                                     : opened_as(call.disk, file, call.viewpoint());
  return opened == nullptr ? status_of(call, file)
                           : status_of(call, call.machine.files.at(opened->number));
}

long sys_fstat(Call& call, int descriptor, Address to) {
  return call.put(to, status_of(call, call.file(descriptor)));
}
long sys_fstatat(Call& call, int directory, Path path, Address to, int flags) {
  const std::optional<struct stat> status = status_at(call, directory, path, flags);
  return status ? call.put(to, *status) : -ENOENT;
}
long sys_stat(Call& call, Path path, Address to) {
  return sys_fstatat(call, AT_FDCWD, path, to, 0);
}
long sys_lstat(Call& call, Path path, Address to) {
  return sys_fstatat(call, AT_FDCWD, path, to, AT_SYMLINK_NOFOLLOW);
}

long sys_statx(Call& call, int directory, Path path, int flags, unsigned wanted, Address to) {
  require((wanted & STATX__RESERVED) == 0 && (flags & AT_STATX_SYNC_TYPE) != AT_STATX_SYNC_TYPE,
          EINVAL);
  const std::optional<struct stat> old =
      status_at(call, directory, path, flags & ~AT_STATX_SYNC_TYPE);
  if (!old) return -ENOENT;
  struct statx status {};
  status.stx_mask = STATX_BASIC_STATS;
  status.stx_blksize = kPage;
  status.stx_nlink = static_cast<std::uint32_t>(old->st_nlink);
  status.stx_uid = old->st_uid;
  status.stx_gid = old->st_gid;
  status.stx_mode = static_cast<std::uint16_t>(old->st_mode);
  status.stx_ino = old->st_ino;
  status.stx_size = old->st_size;
  status.stx_blocks = old->st_blocks;
  status.stx_mtime.tv_sec = old->st_mtim.tv_sec;
  status.stx_mtime.tv_nsec = static_cast<std::uint32_t>(old->st_mtim.tv_nsec);
  status.stx_atime.tv_sec = old->st_atim.tv_sec;
  status.stx_atime.tv_nsec = static_cast<std::uint32_t>(old->st_atim.tv_nsec);
  status.stx_ctime = status.stx_mtime;
  status.stx_rdev_major = major(old->st_rdev);
  status.stx_dev_minor = minor(old->st_dev);
  return call.put(to, status);
}

long put_file_system(const Call& call, Address to) {
  struct statfs status {};
  status.f_type = EXT4_SUPER_MAGIC;
  status.f_bsize = status.f_frsize = kPage;
  status.f_blocks = 64 * kGiB / kPage;
  const std::optional<std::uint64_t> room = call.kernel.disks().room(call.machine.party);
  if (room)
    call.kernel.disks().takes_room(call.machine.party,
                                   *room + 1);  // it may give up over what it sees
  status.f_bfree = status.f_bavail = room.value_or(60 * kGiB) / kPage;
  status.f_files = status.f_ffree = 1 << 20;
  status.f_namelen = NAME_MAX;
  return call.put(to, status);
}
long sys_statfs(Call& call, Path path, Address to) {
  call.find_existing(AT_FDCWD, path, 0);
  return put_file_system(call, to);
}
long sys_fstatfs(Call& call, int descriptor, Address to) {
  call.file(descriptor);
  return put_file_system(call, to);
}

// ---- position, size and entries

long sys_lseek(Call& call, int descriptor, long offset, int whence) {
  if (call.file(descriptor).as<DiskFile>() == nullptr) return -ESPIPE;  // stdio tries it often
  DiskFile& file = *call.file(descriptor).as<DiskFile>();
  const auto size = static_cast<long>(size_of(call.disk, file.file));
  require(whence >= SEEK_SET && whence <= SEEK_HOLE, EINVAL);
  require(whence < SEEK_DATA || (offset >= 0 && offset < size), ENXIO);
  const long from = whence == SEEK_CUR   ? static_cast<long>(file.position)
                    : whence == SEEK_END ? size
                                         : 0;
  long to = size;
  require(whence == SEEK_HOLE || (!__builtin_add_overflow(from, offset, &to) && to >= 0), EINVAL);
  if (to == 0) file.listing.reset();
  file.position = to;
  call.is_idle = true;
  return to;
}

InodeId writable_file(const Call& call, int descriptor, int if_read_only) {
  require((call.file(descriptor).flags & O_ACCMODE) != O_RDONLY, if_read_only);
  const InodeId inode = call.file_as<DiskFile>(descriptor, EINVAL).file.inode;
  require(S_ISREG(call.disk.at(inode).mode), EINVAL);
  return inode;
}

long sys_ftruncate(Call& call, int descriptor, long size) {
  require(size >= 0, EINVAL);
  if (is_for_assertions(call, descriptor)) return 0;
  resize_on_disk(call, writable_file(call, descriptor, EINVAL), size);
  return 0;
}

long sys_truncate(Call& call, Path path, long size) {
  require(size >= 0, EINVAL);
  const FileRef file = call.for_change(call.find_existing(AT_FDCWD, path, 0));
  require(!S_ISDIR(mode_of(call.disk, file)), EISDIR);
  require_on_disk(call, file);
  if (call.disk.is_of_test()) require_writable(call, file);
  resize_on_disk(call, file.inode, size);
  return 0;
}

long sys_fallocate(Call& call, int descriptor, int mode, long offset, long length) {
  call.file(descriptor);
  require(offset >= 0 && length > 0, EINVAL);
  const InodeId file = writable_file(call, descriptor, EBADF);
  const bool punches = mode == (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE);
  require(punches || (mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_ZERO_RANGE)) == 0, EOPNOTSUPP);
  const std::uint64_t end = static_cast<std::uint64_t>(offset) + length;
  if (!punches) reserve_on_disk(call, file, page_down(offset), page_up(end));
  if (punches || (mode & FALLOC_FL_ZERO_RANGE) != 0) zero_on_disk(call, file, offset, end, punches);
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && end > call.disk.at(file).data.size())
    resize_on_disk(call, file, end);
  return 0;
}

// The host's folders are listed in sorted order, unless a node keeps its data there.
bool has_drawn_order(const FileSystem& disk, const Inode& folder) {
  if (folder.under == nullptr) return folder.special == Special::none;
  return !disk.project_folder.empty() && folder.modified_ns != 0;
}

// ext4 orders names by a hash, with a secret of the file system's own.
Listing listing_of(const Call& call, const DiskFile& opened) {
  const FileRef directory = opened.file;
  Listing all = list_directory(call.disk, directory, call.viewpoint());
  hide_unrelated_files(call, opened, all);
  const auto hash = [&](const Listing::value_type& entry) {
    Digest digest;
    digest.add(as_bytes(entry.first));
    return call.kernel.choice.draw(Purpose::program_listing, whom_of(call.machine.party),
                                   digest.value());
  };
  if (directory.inode != 0 && has_drawn_order(call.disk, call.disk.at(directory.inode)))
    std::ranges::stable_sort(all, {}, hash);
  const InodeId parent = directory.inode == 0 ? 0 : call.disk.at(directory.inode).parent;
  all.insert(all.begin(), {{".", directory}, {"..", {parent, directory.installed}}});
  return all;
}

long sys_getdents64(Call& call, int descriptor, Address to, unsigned size) {
  DiskFile& directory = call.file_as<DiskFile>(descriptor, ENOTDIR);
  require(S_ISDIR(mode_of(call.disk, directory.file)), ENOTDIR);
  if (!directory.listing)
    directory.listing = std::make_shared<const Listing>(listing_of(call, directory));
  if (directory.position >= directory.listing->size()) return 0;
  std::string records;
  for (auto entry = std::next(directory.listing->begin(), static_cast<long>(directory.position));
       entry != directory.listing->end(); ++entry) {
    const auto& [name, file] = *entry;
    dirent64 record;
    std::memset(&record, 0, sizeof record);
    record.d_reclen =
        static_cast<unsigned short>((offsetof(dirent64, d_name) + name.size() + 8) & ~7U);
    if (records.size() + record.d_reclen > size) break;
    record.d_ino = number_of(call.disk, file);
    record.d_off = static_cast<off_t>(++directory.position);
    record.d_type = static_cast<unsigned char>(IFTODT(mode_of(call.disk, file)));
    name.copy(record.d_name, NAME_MAX);
    records.append(reinterpret_cast<const char*>(&record), record.d_reclen);
  }
  require(!records.empty(), EINVAL);
  call.write(to, records);
  return std::ssize(records);
}

// ---- syncs

template <bool kIsDataOnly>
long sys_fsync(Call& call, int descriptor) {
  if (is_syncing(call)) return await_sync(call);
  const OpenFile& opened = call.file(descriptor);
  require((opened.flags & O_PATH) == 0, EBADF);
  const FileRef file = call.file_as<DiskFile>(descriptor, EINVAL).file;
  if (is_for_assertions(call, descriptor)) return 0;
  require(!S_ISCHR(mode_of(call.disk, file)), EINVAL);
  if (file.inode == 0) return 0;
  return sync_to_disk(call, call.disk.mark(file.inode, {kIsDataOnly}, call.now()), opened.number);
}

long sys_sync(Call& call) {
  const Time done = call.now() + call.kernel.disks().sync_time(call.machine.party);
  if (call.wait(Until::deadline, done) == kWaits) return kWaits;
  call.disk.sync_all(call.now());
  if (call.is_traced()) call.note("has synced its whole disk", Topic::sync);
  call.did(Moment::sync);
  return 0;
}

long sys_syncfs(Call& call, int descriptor) {
  const FileNumber file = call.file(descriptor).number;
  if (sys_sync(call) == kWaits) return kWaits;
  return call.machine.untold_of_disk.erase(file) > 0 ? -EIO : 0;
}

// The cache matters only where a failed sync has left it different from the disk.
long sys_fadvise(Call& call, int descriptor, long offset, long length, int advice) {
  const InodeId file = call.file_as<DiskFile>(descriptor, ESPIPE).file.inode;
  require(length >= 0, EINVAL);
  const auto begin = static_cast<std::uint64_t>(offset);
  const std::uint64_t end = length == 0 ? UINT64_MAX : begin + length;
  if (advice != POSIX_FADV_DONTNEED || file == 0 || call.disk.at(file).failed_pages.empty())
    return 0;
  // Linux keeps the pages that are dirty or mapped.
  call.disk.collect_mapped_writes(file, call.now());
  for (const std::uint64_t page : std::set(call.disk.at(file).failed_pages))
    if (page >= begin && std::min(page + kPage, call.disk.at(file).data.size()) <= end &&
        !is_mapped(call.machine, file, {.begin = page, .end = page + kPage}))
      call.disk.drop_failed_page(file, page);
  return 0;
}

// It makes nothing durable, as its manual says.
long sys_sync_file_range(Call& call, int descriptor) {
  call.file_as<DiskFile>(descriptor, ESPIPE);
  return 0;
}

}  // namespace

CallRows file_calls() {
  return {row<sys_open>(SYS_open),
          row<sys_openat>(SYS_openat),
          row<sys_creat>(SYS_creat),
          row<sys_memfd_create>(SYS_memfd_create),
          row<sys_stat>(SYS_stat),
          row<sys_lstat>(SYS_lstat),
          row<sys_fstat>(SYS_fstat),
          row<sys_fstatat>(SYS_newfstatat),
          row<sys_statfs>(SYS_statfs),
          row<sys_fstatfs>(SYS_fstatfs),
          row<sys_lseek>(SYS_lseek),
          row<sys_truncate>(SYS_truncate),
          row<sys_ftruncate>(SYS_ftruncate),
          row<sys_fallocate>(SYS_fallocate),
          row<sys_getdents64>(SYS_getdents64),
          row<sys_fsync<false>>(SYS_fsync),
          row<sys_fsync<true>>(SYS_fdatasync),
          row<sys_sync>(SYS_sync),
          row<sys_syncfs>(SYS_syncfs),
          row<sys_sync_file_range>(SYS_sync_file_range),
          row<sys_fadvise>(SYS_fadvise64),
          row<sys_sync_file_range>(SYS_readahead),
          row<sys_statx>(SYS_statx),
          row<returns<-ENOSYS>>(SYS_openat2)};
}

}  // namespace quorate::sim::program
