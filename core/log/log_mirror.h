// The bytes of a log file in memory, addressed by their offsets in the file.
//
// New bytes go to the tail. Its owner seals the tail when it has grown long, and a sealed segment
// is never moved or copied: neither growing nor dropping the head takes longer as the log grows.
// A view lies within one segment, so seal between records only.
#pragma once

#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/ids.h"

namespace quorate {

class LogMirror {
 public:
  LogMirror() = default;
  LogMirror(ByteCount begin, Bytes bytes) : tail_{begin, std::move(bytes)} {}

  ByteCount end() const { return tail_.end(); }
  ByteCount tail_begin() const { return tail_.begin; }
  // For appending.
  Bytes& tail() { return tail_.bytes; }
  // From `offset` to the end of its segment. Requires that it was not released, and <= end().
  ByteSpan from(ByteCount offset) const {
    return (offset >= tail_.begin ? tail_ : sealed_at(offset)).from(offset);
  }

  // The tail up to `at` becomes a segment. The new tail has room for `room` more bytes.
  void seal(ByteCount at, ByteCount room);
  // Requires tail_begin() <= to <= end().
  void truncate(ByteCount to);
  // Frees the bytes before `offset`, except those in a sealed segment that reaches beyond it.
  void release(ByteCount offset);
  // All bytes from `offset` on, in one piece.
  Bytes join(ByteCount offset) &&;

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

  const Segment& sealed_at(ByteCount offset) const;

  Segment tail_;
  std::vector<Segment> sealed_;  // oldest first
};

}  // namespace quorate
