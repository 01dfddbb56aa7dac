#include "core/log/log_mirror.h"

#include <algorithm>

#include "core/base/check.h"

namespace quorate {

const LogMirror::Segment& LogMirror::sealed_at(ByteCount offset) const {
  const auto after = std::ranges::upper_bound(sealed_, offset, {}, &Segment::begin);
  QUORATE_CHECK(after != sealed_.begin(), "released bytes of a log are not read again");
  return *(after - 1);
}

void LogMirror::seal(ByteCount at, ByteCount room) {
  Segment next{at, {}};
  next.bytes.reserve((end() - at + room).value());
  append_bytes(next.bytes, tail_.from(at));
  truncate(at);
  sealed_.push_back(std::exchange(tail_, std::move(next)));
}

void LogMirror::truncate(ByteCount to) {
  QUORATE_CHECK(to >= tail_.begin && to <= end(), "only the tail of a mirror is taken back");
  tail_.bytes.resize((to - tail_.begin).value());
}

void LogMirror::release(ByteCount offset) {
  std::erase_if(sealed_, [offset](const Segment& segment) { return segment.end() <= offset; });
  if (offset <= tail_.begin) return;
  const auto count = static_cast<std::ptrdiff_t>((offset - tail_.begin).value());
  tail_.bytes.erase(tail_.bytes.begin(), tail_.bytes.begin() + count);
  tail_.begin = offset;
}

Bytes LogMirror::join(ByteCount offset) && {
  release(offset);
  if (sealed_.empty()) return std::move(tail_.bytes);
  Bytes all;
  all.reserve((end() - offset).value());
  for (Segment& segment : sealed_) {
    append_bytes(all, segment.from(std::max(offset, segment.begin)));
    segment.bytes = Bytes();  // at once, or the log would be in memory twice
  }
  append_bytes(all, tail_.bytes);
  return all;
}

}  // namespace quorate
