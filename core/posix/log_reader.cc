#include "core/posix/log_reader.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "core/posix/log_file.h"
#include "core/posix/posix_error.h"

namespace quorate {

LogReader::LogReader(const std::string& path)
    : path_(path), file_(::open(path.c_str(), O_RDONLY | O_CLOEXEC)), mapped_(file_.get(), path) {
  if (!file_) throw_errno("the log " + path);
  hole_end_ = begin_of_data(file_.get());
  struct stat status {};
  if (::fstat(file_.get(), &status) != 0) throw_errno("the log " + path);
  size_ = ByteCount(static_cast<std::uint64_t>(status.st_size));
}

void LogReader::drop_cached_pages() const {
  ::posix_fadvise(file_.get(), 0, 0, POSIX_FADV_DONTNEED);
}

RecoveryBounds LogReader::bounds(const std::optional<SyncMark>& mark) {
  const ByteCount durable = mark ? std::min(mark->offset, size_) : size_;
  if (durable > hole_end_ || durable == size_) return {hole_end_, durable};
  // The mark should lie beyond the hole. Either the very first pages never reached the disk, or the
  // mark was kept for another log, which a copy of another member's has replaced.
  WalRecovery found;
  if (durable.is_none() && Wal::outline(mirror(hole_end_), found).snapshot().is_none()) return {};
  return {hole_end_, size_};
}

LogMirror LogReader::mirror(ByteCount begin, ByteCount end) {
  end = std::min(end, size_);
  begin = std::min(begin, end);
  if (MappedLog::is_possible(file_.get())) return {mapped_, begin, end};
  return {begin, read_range(file_.get(), begin, end, "the log " + path_)};
}

}  // namespace quorate
