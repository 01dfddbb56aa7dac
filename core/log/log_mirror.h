// The bytes of a log file, addressed by their offsets in the file.
//
// New bytes go to the tail. The caller seals the tail when it has grown long, and a sealed segment
// is never moved or copied: neither growing nor dropping the head takes longer as the log grows. A
// view lies within one segment, so seal between records only.
//
// With a StoredLog, memory holds only the tail and the last sealed segment. All older bytes are one
// segment that is read from the file. Such a mirror must not be copied.
#pragma once

#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/log/stored_log.h"

namespace quorate {

class LogMirror {
 public:
  LogMirror() = default;
  LogMirror(ByteCount begin, Bytes bytes) : tail_{begin, std::move(bytes)}, begin_(begin) {}
  // Mirrors the range [begin, end) of `file`, which must outlive the mirror.
  LogMirror(StoredLog& file, ByteCount begin, ByteCount end);

  // Null if all bytes are in memory.
  const StoredLog* file() const { return file_; }
  ByteCount begin() const { return begin_; }
  ByteCount end() const { return tail_.end(); }
  ByteCount tail_begin() const { return tail_.begin; }
  // For appending.
  Bytes& tail() { return tail_.bytes; }
  // Returns the bytes from `offset` to the end of its segment. Requires begin() <= offset <= end().
  ByteSpan from(ByteCount offset) const { return records(offset, 0); }
  // Like from(), for an offset at which intact records are known to begin. If they come from the
  // file, those that begin in the first `size` bytes are verified again (see StoredLog::fail).
  ByteSpan records(ByteCount offset, std::size_t size) const {
    return offset >= tail_.begin ? tail_.from(offset) : sealed_records(offset, size);
  }

  // The tail up to `at` becomes a segment. The new tail has room for `room` more bytes.
  // Invalidates all views. Requires that the file has the bytes up to `at`.
  void seal(ByteCount at, ByteCount room);
  // Requires tail_begin() <= to <= end(), or that nothing was appended yet.
  void truncate(ByteCount to);
  // Drops all bytes. The next one has the offset 0.
  void clear() { *this = file_ == nullptr ? LogMirror() : LogMirror(*file_, {}, {}); }
  // Frees the bytes before `offset`, except those in a sealed segment that reaches beyond it.
  void release(ByteCount offset);
  // Returns a mirror with all bytes from `offset` on in one segment. The file must contain these
  // bytes.
  LogMirror join(ByteCount offset) &&;

 private:
  struct Segment {
    ByteCount begin;
    Bytes bytes;

    ByteCount end() const { return begin + ByteCount(bytes.size()); }
    ByteSpan from(ByteCount offset) const {
      QUORATE_CHECK(offset <= end(), "only bytes that are in the log are read");
      return ByteSpan(bytes).subspan((offset - begin).value());
    }
  };

  [[gnu::noinline]] ByteSpan sealed_records(ByteCount offset, std::size_t size) const;

  Segment tail_;
  std::vector<Segment> sealed_;  // oldest first
  ByteCount begin_;              // bytes before this offset are released
  StoredLog* file_ = nullptr;
  ByteCount stored_end_;  // bytes before this offset are read from the file
};

}  // namespace quorate
