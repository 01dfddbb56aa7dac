// The frame of a message between replicas, and of a record in a replica's log.
//
//     size:4  kind:4  place:8  crc32 of those:4  crc32 of the body:4  body
//
// The head has a CRC of its own: with a damaged size, the reader would wait for bytes that nobody
// sends. `place` is a record's offset in its file, so that frames inside a record's body are never
// mistaken for records. For a message, `place` is 0.
#pragma once

#include "core/base/buffer.h"
#include "core/base/bytes.h"

namespace quorate {

enum class ReplicaFrameKind : std::uint32_t {
  hello = 1,    // the first frame of a connection, with the sender's number
  message = 2,  //
  record = 3,   //
  log = 4,      // replaces the whole log; the body is frames of records, each with the place 0
};

struct ReplicaFrame {
  static constexpr std::size_t kHead = 24;
  static constexpr std::size_t kLongest = std::size_t{64} << 20;

  ReplicaFrameKind kind = ReplicaFrameKind::message;
  ByteSpan body;
  std::size_t size = 0;  // head and body together
};

void append_replica_frame(Bytes& to, ReplicaFrameKind kind, std::uint64_t place, ByteSpan body);
void append_replica_frame(Buffer& to, ReplicaFrameKind kind, std::uint64_t place, ByteSpan body);

// Returns the field `place` of `frame`, without verifying it. Requires a complete head.
inline std::uint64_t place_of_replica_frame(ByteSpan frame) {
  return load_le<std::uint64_t>(frame.data() + 8);
}

enum class ReplicaFrameScan { whole, incomplete, damaged };
// Parses the frame at the start of `from`, which counts as damaged unless it has the given `place`.
// `found.body` points into `from`.
ReplicaFrameScan scan_replica_frame(ByteSpan from, std::uint64_t place, ReplicaFrame& found);

}  // namespace quorate
