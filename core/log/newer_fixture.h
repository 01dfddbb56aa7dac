// For tests: records as a newer release might write them, with the right CRC.
#pragma once

#include <string_view>

#include "core/base/crc32.h"
#include "core/log/record_codec.h"

namespace quorate {

inline constexpr Op kNewerOp{static_cast<int>(kLastOp) + 1};

inline Bytes encoded(const RecordView& record) {
  Bytes bytes;
  encode_record(record, bytes);
  return bytes;
}

inline Bytes newer_record(std::uint64_t lsn, Op op = kNewerOp) {
  return encoded({Generation(1), Lsn(lsn), {}, 0, op, "k", "v"});
}

// Returns a record that shares only the CRC and length fields with the current layout.
inline Bytes record_of_newer_layout(std::string_view body) {
  using namespace record_format;
  Bytes bytes(kPrefix);
  append_bytes(bytes, as_bytes(body));
  store_le(bytes.data() + kLength, static_cast<std::uint32_t>(body.size()));
  store_le(bytes.data() + kCrc, crc32(ByteSpan(bytes).subspan(kLength)));
  return bytes;
}

}  // namespace quorate
