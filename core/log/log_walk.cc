#include "core/log/log_walk.h"

#include <algorithm>

namespace quorate {

namespace {

bool is_sound(ByteSpan from) {
  return has_sound_lengths(from) &&
         (scan_record(from).status == RecordStatus::whole || is_unknown_record(from));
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
      if (matches(bytes.subspan(at), from + ByteCount(at))) return from + ByteCount(at);
  }
  return to;
}

// Visits the bytes between two records.
bool visit_gap(const LogMirror& file, ByteCount from, ByteCount to, const LogVisitor& visit) {
  ByteCount broken =
      find_offset(file, from, to, [](ByteSpan bytes, ByteCount) { return bytes[0] != 0; });
  // The CRC of a damaged record may begin with zeros.
  if (broken < to && (broken - from).value() < record_format::kPrefix) broken = from;
  return (broken == from || visit({LogPiece::Kind::zeros, from, broken - from})) &&
         (broken == to || visit({LogPiece::Kind::broken, broken, to - broken}));
}

}  // namespace

ByteCount next_note(const LogMirror& file, ByteCount at, ByteCount to) {
  using namespace record_format;
  return find_offset(file, at + ByteCount(1), to, [](ByteSpan bytes, ByteCount offset) {
    return bytes.size() >= kFixed &&
           load_le<std::uint64_t>(bytes.data() + kClient) == offset.value() &&
           !is_data(static_cast<Op>(bytes[kOp])) && is_sound(bytes);
  });
}

void walk_log(const LogMirror& file, const LogVisitor& visit) {
  for (ByteCount offset = file.begin(), next; offset < file.end(); offset = next) {
    const ByteSpan bytes = file.from(offset);
    if (const RecordScan scan = scan_record(bytes); scan.status == RecordStatus::whole) {
      next = offset + ByteCount(scan.size);
      if (!visit({LogPiece::Kind::record, offset, next - offset, scan.record})) return;
    } else {
      const ByteCount skipped(has_sound_lengths(bytes) ? claimed_size(bytes) : 1);
      next = find_offset(file, offset + skipped, file.end(),
                         [](ByteSpan rest, ByteCount) { return is_sound(rest); });
      if (!visit_gap(file, offset, next, visit)) return;
    }
  }
}

bool has_record(const LogMirror& file) {
  return find_offset(file, file.begin(), file.end(),
                     [](ByteSpan bytes, ByteCount) { return is_sound(bytes); }) < file.end();
}

}  // namespace quorate
