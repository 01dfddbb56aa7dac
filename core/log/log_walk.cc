#include "core/log/log_walk.h"

#include <algorithm>
#include <optional>

namespace quorate {

namespace {

bool is_sound(ByteSpan from) {
  return scan_record(from).status == RecordStatus::whole || is_unknown_record(from);
}

// Returns the first offset in [from, to) whose bytes match, or else `to`. It asks the mirror again
// after each stride, so that a StoredLog can free what the search has passed.
template <class Predicate>
ByteCount find_offset(const LogMirror& file, ByteCount from, ByteCount to, Predicate matches) {
  constexpr ByteCount kStride{1 << 20};
  for (; from < to; from = from + kStride) {
    const ByteSpan bytes = file.from(from);
    const std::size_t count = std::min(to - from, kStride).value();
    for (std::size_t at = 0; at < count; ++at)
      if (matches(bytes.subspan(at))) return from + ByteCount(at);
  }
  return to;
}

// Visits the bytes between two records.
bool visit_gap(const LogMirror& file, ByteCount from, ByteCount to, const LogVisitor& visit) {
  ByteCount broken = find_offset(file, from, to, [](ByteSpan bytes) { return bytes[0] != 0; });
  // The CRC of a damaged record may begin with zeros.
  if (broken < to && (broken - from).value() < record_format::kPrefix) broken = from;
  return (broken == from || visit({LogPiece::Kind::zeros, from, broken - from})) &&
         (broken == to || visit({LogPiece::Kind::broken, broken, to - broken}));
}

}  // namespace

std::size_t next_sound(const LogMirror& file, std::size_t at, bool& is_begin) {
  ByteCount offset = file.begin() + ByteCount(at);
  while (is_begin) {
    const std::optional<std::size_t> size = size_of_damaged(file.from(offset));
    if (!size) break;
    offset = std::min(offset + ByteCount(*size), file.end());
    if (offset == file.end() || is_sound(file.from(offset))) return (offset - file.begin()).value();
  }
  is_begin = false;
  offset = find_offset(file, offset + ByteCount(1), file.end(),
                       [](ByteSpan bytes) { return has_sound_lengths(bytes) && is_sound(bytes); });
  return (offset - file.begin()).value();
}

void walk_log(const LogMirror& file, const LogVisitor& visit) {
  bool is_begin = file.begin().is_none();  // A hole may end within a record.
  for (ByteCount offset = file.begin(), next; offset < file.end(); offset = next) {
    if (const RecordScan scan = scan_record(file.from(offset));
        scan.status == RecordStatus::whole) {
      is_begin |= !is_data(scan.record.op) && scan.record.client.value() == offset.value();
      next = offset + ByteCount(scan.size);
      if (!visit({LogPiece::Kind::record, offset, next - offset, scan.record})) return;
    } else {
      next = file.begin() + ByteCount(next_sound(file, (offset - file.begin()).value(), is_begin));
      if (!visit_gap(file, offset, next, visit)) return;
    }
  }
}

}  // namespace quorate
