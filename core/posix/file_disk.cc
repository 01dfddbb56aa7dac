#include "core/posix/file_disk.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "core/base/check.h"
#include "core/posix/discarded_bytes.h"
#include "core/posix/log_file.h"
#include "core/posix/posix_error.h"

namespace quorate {

namespace {

constexpr mode_t kMode = 0600;
constexpr ByteCount kPunchBytes{2 << 20};
constexpr Duration kPunchInterval = milliseconds(20);

// The kernel may still have a copy of what an earlier process wrote in vain.
void drop_cached_pages(int fd) { ::posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED); }

int fdatasync_of(int fd) {
  while (::fdatasync(fd) != 0)
    if (errno != EINTR) return errno;
  return 0;
}

int punch_hole(int fd, ByteCount before) {
  const int mode = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
  return ::fallocate(fd, mode, 0, static_cast<off_t>(before.value())) == 0 ? 0 : errno;
}

ErrorKind kind_of(int error) {
  // EFBIG: the process's own limit (RLIMIT_FSIZE) is reached.
  const bool full = error == ENOSPC || error == EDQUOT || error == EFBIG;
  return full ? ErrorKind::disk_full : ErrorKind::io_error;
}

}  // namespace

// ---- opening

FileDisk::FileDisk(const FileDiskSettings& settings) : settings_(settings), mark_(settings.folder) {
  if (!settings_.sync) settings_.sync = fdatasync_of;
  if (!settings_.punch) settings_.punch = punch_hole;
  folder_ = Fd(::open(settings_.folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder_) throw_errno("the data folder " + settings_.folder);
  lock_folder();
  open_log();
  if (settings_.synced) worker_ = std::make_unique<SyncWorker>([this] { return sync_here(); });
}

FileDisk::~FileDisk() {
  update_mark();
  mark_.flush();
}

void FileDisk::lock_folder() {
  const std::string name = settings_.folder + "/LOCK";
  lock_ = Fd(::openat(folder_.get(), "LOCK", O_RDWR | O_CREAT | O_CLOEXEC, kMode));
  if (!lock_) throw_errno("the lock file " + name);
  if (::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) throw_errno("the lock file " + name);
    char holder[32] = {};
    const ssize_t size = ::pread(lock_.get(), holder, sizeof(holder) - 1, 0);
    throw InUseError("the data folder " + settings_.folder + " is in use by another process" +
                     (size > 0 ? " (pid " + std::string(holder) + ")" : ""));
  }
  const std::string pid = std::to_string(::getpid());
  // Only a help for whoever finds it locked: a full disk must not keep us from starting.
  if (::ftruncate(lock_.get(), 0) == 0) [[maybe_unused]]
    const ssize_t said = ::pwrite(lock_.get(), pid.data(), pid.size(), 0);
}

void FileDisk::open_log() {
  const std::string name = settings_.folder + "/log";
  log_ = Fd(::openat(folder_.get(), "log", O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, kMode));
  if (!log_) throw_errno("the log " + name);
  struct stat status {};
  if (::fstat(log_.get(), &status) != 0) throw_errno("the log " + name);
  if (!S_ISREG(status.st_mode)) throw PosixError("the log " + name + " is not a regular file");
  size_ = ByteCount(static_cast<std::uint64_t>(status.st_size));
  open_mark();
  // At every start, not only when the file is new: whoever made it may have died before this.
  if (settings_.synced && ::fsync(folder_.get()) != 0)
    throw_errno("the data folder " + settings_.folder + " can't be synced");
}

void FileDisk::open_mark() {
  found_mark_ = mark_.read(size_);
  const bool has_mark = found_mark_.is_intact();
  begin_ = begin_of_data(log_.get());
  known_durable_ = has_mark ? std::min(found_mark_.mark.offset, size_) : size_;
  // A mark lies beyond the hole, unless the very first pages have never reached the disk.
  if (!settings_.mark && known_durable_ <= begin_ && known_durable_ < size_) {
    if (known_durable_.is_none())
      begin_ = ByteCount();
    else
      known_durable_ = size_;
  }
  if (!settings_.synced) return mark_.remove();
  if (settings_.mark) return;
  lacks_mark_ = !has_mark && !size_.is_none();
  if (!lacks_mark_) mark_.open(has_mark ? found_mark_.mark.offset : ByteCount());
}

void FileDisk::start_with(const SyncMark& mark) {
  if (!settings_.synced) return;
  sync_mark_ = mark;
  int error = mark_.store(mark);
  if (error == 0 && ::fsync(folder_.get()) != 0) error = errno;
  if (error != 0)
    throw DiskError("the file " + settings_.folder +
                    "/durable can't be written: " + errno_text(error));
}

// ---- the file

Result<Bytes> FileDisk::read() {
  drop_cached_pages(log_.get());
  Bytes bytes((size_ - begin_).value());
  std::size_t got = 0;
  while (got < bytes.size()) {
    const ssize_t count = ::pread(log_.get(), bytes.data() + got, bytes.size() - got,
                                  static_cast<off_t>(begin_.value() + got));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) {  // At 0, somebody else has made it shorter.
      const ErrorKind kind = failed("reading", count < 0 ? errno : EIO);
      last_error_ += kUnreadableLogRemedy;
      return kind;
    }
    got += static_cast<std::size_t>(count);
  }
  return bytes;
}

std::optional<LogMirror> FileDisk::map() {
  if (!MappedLog::is_possible(log_.get())) return {};
  drop_cached_pages(log_.get());
  return LogMirror(mapped_.emplace(log_.get(), settings_.folder + "/log"), begin_, size_);
}

Status FileDisk::append(ByteSpan bytes) {
  Status appended = try_append(bytes);
  const auto is_full = [&] { return !appended && appended.error() == ErrorKind::disk_full; };
  if (is_full() && punch(dropped_)) appended = try_append(bytes);
  return is_full() && remove_spare_files() ? try_append(bytes) : appended;
}

bool FileDisk::remove_spare_files() const {
  return settings_.remove_spare_files && settings_.remove_spare_files();
}

Status FileDisk::try_append(ByteSpan bytes) {
  if (broken_) return ErrorKind::io_error;
  const ByteCount before = size_;
  while (!bytes.empty()) {
    const ssize_t count = ::write(log_.get(), bytes.data(), bytes.size());
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) {
      const ErrorKind kind = failed("appending to", errno);
      const bool whole = size_ == before || cut_back(before);
      return whole ? kind : ErrorKind::io_error;
    }
    size_ = size_ + ByteCount(static_cast<std::uint64_t>(count));
    bytes = bytes.subspan(static_cast<std::size_t>(count));
  }
  return Done{};
}

bool FileDisk::has_room(ByteCount bytes) {
  return reserve(bytes) || (punch(dropped_) && reserve(bytes)) ||
         (remove_spare_files() && reserve(bytes));
}

// Reserving the blocks is the only way to ask that also heeds quotas. Later appends use them.
bool FileDisk::reserve(ByteCount bytes) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_FSIZE, &limit) == 0 && (size_ + bytes).value() > limit.rlim_cur)
    return false;
  if (::fallocate(log_.get(), FALLOC_FL_KEEP_SIZE, static_cast<off_t>(size_.value()),
                  static_cast<off_t>(bytes.value())) == 0)
    return true;
  if (kind_of(errno) == ErrorKind::disk_full) return false;
  struct statvfs space {};
  return ::fstatvfs(log_.get(), &space) == 0 && space.f_bavail * space.f_frsize >= bytes.value();
}

Status FileDisk::cut(ByteCount size) {
  if (size >= size_) return Done{};
  const ByteCount first = std::max({size, begin_, sync_mark_.start});
  // Without a loss, as after a rescue, the member will not ask anybody for these records.
  const bool is_repair = size < sync_mark_.offset || sync_mark_.loss.records != TailLoss::none;
  if (first < std::min(size_, std::max(sync_mark_.offset, sync_mark_.search_below)))
    discarded_ = save_discarded(settings_.folder, log_.get(), first, size_, is_repair);
  if (!cut_back(size)) return ErrorKind::io_error;
  begin_ = std::min(begin_, size);
  return Done{};
}

void FileDisk::drop(ByteCount before) {
  if (before <= dropped_ || !can_drop_) return;
  if (dropped_ <= begin_) size_at_punch_ = size_;
  dropped_ = before;
  if (before <= begin_ + kPunchBytes) punch(before);
}

Time FileDisk::punch_next(Time now) {
  if (begin_ < dropped_ && now >= next_punch_) {
    // More than was appended since the last one, so that the hole always catches up.
    const ByteCount appended = size_ - std::min(size_, size_at_punch_);
    punch(std::min(dropped_, begin_ + kPunchBytes + appended));
    next_punch_ = now + kPunchInterval;
  }
  return begin_ < dropped_ ? next_punch_ : Time::never();
}

bool FileDisk::punch(ByteCount before) {
  if (before <= begin_) return false;
  size_at_punch_ = size_;
  update_mark();
  mark_.sync_beyond(before);  // or recovery could take the hole for pages that never arrived
  const int error = settings_.punch(log_.get(), before);
  if (error == 0) {
    begin_ = before;
    return true;
  }
  dropped_ = begin_;  // until the next drop()
  // Another error may pass: a full disk can have no room for what a hole takes.
  if (error == EOPNOTSUPP || error == ENOSYS || error == EPERM) can_drop_ = false;
  return false;
}

bool FileDisk::cut_back(ByteCount size) {
  while (::ftruncate(log_.get(), static_cast<off_t>(size.value())) != 0) {
    if (errno == EINTR) continue;
    failed("cutting", errno);
    broken_ = true;
    return false;
  }
  size_ = size;
  sync_covers_ = std::min(sync_covers_, size);
  return true;
}

ErrorKind FileDisk::failed(const char* what, int error, const char* file) {
  last_error_ = std::string(what) + " " + settings_.folder + "/" + file + ": " + errno_text(error);
  return kind_of(error);
}

// ---- syncs

void FileDisk::start_sync() {
  QUORATE_CHECK(!syncing_, "one sync at a time");
  syncing_ = true;
  sync_covers_ = size_;
  if (settings_.mark) sync_mark_ = settings_.mark();
  if (sync_failed_)
    at_once_ = false;
  else if (!worker_)
    at_once_ = true;
  else if (left_)
    due_ = true;
  else
    worker_->start();
}

int FileDisk::sync_here() {
  if (const int error = settings_.sync(log_.get()); error != 0 || !settings_.mark) return error;
  const int error = mark_.store(sync_mark_);
  has_mark_failed_ = error != 0;
  return error;
}

void FileDisk::sync_tail() {
  // Only the sync that is under way would report its error.
  const auto await_sync = [this] {
    if (take_left()) tell_ended(sync_here());
    pollfd done{done_fd(), POLLIN, 0};
    while (syncing_ && !take_done()) ::poll(&done, 1, -1);
  };
  await_sync();
  const bool is_marked = !settings_.mark || settings_.mark() == sync_mark_;
  if (broken_ || (sync_covers_ == size_ && is_marked)) return;
  start_sync();
  await_sync();
}

void FileDisk::update_mark() {
  const std::optional<ByteCount> offset = std::exchange(unmarked_, {});
  if (!offset) return;
  if (!std::exchange(lacks_mark_, false)) return mark_.set(*offset);
  mark_.open(*offset);
  ::fsync(folder_.get());
}

std::optional<bool> FileDisk::take_done() {
  if (at_once_) {
    syncing_ = false;
    return std::exchange(at_once_, {});
  }
  if (!worker_) return {};
  const std::optional<int> error = ended_ ? std::exchange(ended_, {}) : worker_->take();
  if (!error) return {};
  syncing_ = false;
  if (*error == 0) {
    if (!settings_.mark) unmarked_ = sync_covers_;
    return true;
  }
  failed("syncing", *error, has_mark_failed_ ? "durable" : "log");
  sync_failed_ = true;
  return false;
}

}  // namespace quorate
