// A log file that is opened read-only, and read without loading it into memory.
#pragma once

#include <string>

#include "core/base/fd.h"
#include "core/log/wal.h"
#include "core/posix/mapped_log.h"

namespace quorate {

// All methods throw PosixError, which names the file.
class LogReader {
 public:
  explicit LogReader(const std::string& path);

  // The size when the file was opened.
  ByteCount size() const { return size_; }
  // Makes later reads see what the disk has, rather than the kernel's copy.
  void drop_cached_pages() const;
  // Where the first byte lies that is not in a hole.
  ByteCount hole_end() const { return hole_end_; }
  // Returns the range [begin, end) of the file, clamped to size(), and invalidates earlier mirrors.
  // The bytes are loaded only if the file system can't map them.
  LogMirror mirror(ByteCount begin, ByteCount end = Wal::kAll);

 private:
  std::string path_;
  Fd file_;
  MappedLog mapped_;
  ByteCount hole_end_;
  ByteCount size_;
};

}  // namespace quorate
