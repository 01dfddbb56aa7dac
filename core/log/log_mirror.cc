#include "core/log/log_mirror.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/log/record_codec.h"

namespace quorate {

LogMirror::LogMirror(StoredLog& file, ByteCount begin, ByteCount end)
    : tail_{end, {}}, begin_(begin), file_(&file), stored_end_(end) {
  file.cover(begin, end);
}

ByteSpan LogMirror::sealed_records(ByteCount offset, std::size_t size) const {
  QUORATE_CHECK(offset >= begin_, "released bytes of a log are not read again");
  if (offset >= stored_end_)
    return (std::ranges::upper_bound(sealed_, offset, {}, &Segment::begin) - 1)->from(offset);
  const ByteSpan bytes = file_->from(offset).first((stored_end_ - offset).value());
  for (std::size_t at = 0; at < std::min(size, bytes.size());) {
    const RecordScan scan = scan_record(bytes.subspan(at));
    if (scan.status != RecordStatus::whole) file_->fail(offset + ByteCount(at));
    at += scan.size;
  }
  return bytes;
}

void LogMirror::seal(ByteCount at, ByteCount room) {
  Segment next{at, {}};
  if (file_ != nullptr && !sealed_.empty()) {
    stored_end_ = tail_.begin;
    file_->cover(begin_, stored_end_);
    next.bytes = std::move(sealed_.back().bytes);  // new memory would cost a fault per page
    next.bytes.clear();
    sealed_.clear();
  }
  next.bytes.reserve((end() - at + room).value());
  append_bytes(next.bytes, tail_.from(at));
  truncate(at);
  sealed_.push_back(std::exchange(tail_, std::move(next)));
}

void LogMirror::truncate(ByteCount to) {
  if (to < stored_end_ && stored_end_ == end()) tail_.begin = stored_end_ = to;
  QUORATE_CHECK(to >= tail_.begin && to <= end(), "only the tail of a mirror is taken back");
  tail_.bytes.resize((to - tail_.begin).value());
}

void LogMirror::release(ByteCount offset) {
  begin_ = std::max(begin_, offset);
  std::erase_if(sealed_, [offset](const Segment& segment) { return segment.end() <= offset; });
  if (offset <= tail_.begin) return;
  const auto count = static_cast<std::ptrdiff_t>((offset - tail_.begin).value());
  tail_.bytes.erase(tail_.bytes.begin(), tail_.bytes.begin() + count);
  tail_.begin = offset;
}

LogMirror LogMirror::join(ByteCount offset) && {
  if (file_ != nullptr) return {*file_, offset, end()};
  release(offset);
  if (sealed_.empty()) return {offset, std::move(tail_.bytes)};
  Bytes all;
  all.reserve((end() - offset).value());
  for (Segment& segment : sealed_) {
    append_bytes(all, segment.from(std::max(offset, segment.begin)));
    segment.bytes = Bytes();  // at once, or the log would be in memory twice
  }
  append_bytes(all, tail_.bytes);
  return {offset, std::move(all)};
}

}  // namespace quorate
