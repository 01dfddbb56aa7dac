#include "core/replica/replica_frame.h"

#include "core/base/crc32.h"

namespace quorate {

namespace {

void store_head(Byte* head, ReplicaFrameKind kind, std::uint64_t place, ByteSpan body) {
  store_le(head, static_cast<std::uint32_t>(body.size()));
  store_le(head + 4, static_cast<std::uint32_t>(kind));
  store_le(head + 8, place);
  store_le(head + 16, crc32(ByteSpan(head, 16)));
  store_le(head + 20, crc32(body));
}

}  // namespace

void append_replica_frame(Bytes& to, ReplicaFrameKind kind, std::uint64_t place, ByteSpan body) {
  Byte head[ReplicaFrame::kHead];
  store_head(head, kind, place, body);
  append_bytes(to, head);
  append_bytes(to, body);
}

void append_replica_frame(Buffer& to, ReplicaFrameKind kind, std::uint64_t place, ByteSpan body) {
  store_head(to.room(ReplicaFrame::kHead + body.size()).data(), kind, place, body);
  to.added(ReplicaFrame::kHead);
  to.append(body);
}

ReplicaFrameScan scan_replica_frame(ByteSpan from, std::uint64_t place, ReplicaFrame& found) {
  if (from.size() < ReplicaFrame::kHead) return ReplicaFrameScan::incomplete;
  const std::size_t size = load_le<std::uint32_t>(from.data());
  if (size > ReplicaFrame::kLongest || place_of_replica_frame(from) != place ||
      load_le<std::uint32_t>(from.data() + 16) != crc32(from.first(16)))
    return ReplicaFrameScan::damaged;
  if (from.size() < ReplicaFrame::kHead + size) return ReplicaFrameScan::incomplete;
  found.kind = static_cast<ReplicaFrameKind>(load_le<std::uint32_t>(from.data() + 4));
  found.body = from.subspan(ReplicaFrame::kHead, size);
  found.size = ReplicaFrame::kHead + size;
  return crc32(found.body) == load_le<std::uint32_t>(from.data() + 20) ? ReplicaFrameScan::whole
                                                                       : ReplicaFrameScan::damaged;
}

}  // namespace quorate
