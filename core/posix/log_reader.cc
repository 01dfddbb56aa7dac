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

LogMirror LogReader::mirror(ByteCount begin, ByteCount end) {
  end = std::min(end, size_);
  begin = std::min(begin, end);
  if (MappedLog::is_possible(file_.get())) return {mapped_, begin, end};
  return {begin, read_range(file_.get(), begin, end, "the log " + path_)};
}

}  // namespace quorate
