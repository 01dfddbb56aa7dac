// The *mark*: what a node stores beside its log, after each sync of that log.
//
// A power loss and a bad disk can leave the same bytes in a log. The mark tells them apart, and it
// keeps the node's promises when the log breaks. Nothing that rests on a sync leaves the node
// before the mark of that sync is durable (sim/docs/store/recovery.md).
#pragma once

#include <cstdint>

#include "core/base/ids.h"

namespace quorate {

// Whether the log has lost records that were synced. Ordered by severity. The numbers are stored on
// disk.
enum class TailLoss : std::uint8_t {
  none = 0,
  unknown = 2,  // The mark is corrupted or missing, or the folder is empty.
  certain = 3,  // The log breaks before its mark, or the operator has replaced the disk.
};

// What a node has lost, and has not yet recovered from its peers.
struct Loss {
  TailLoss records = TailLoss::none;
  bool promises = false;  // Its generation and its vote. They are never lost without `records`.
  // Only with an unknown loss: the node is catching up with a log that has more records.
  bool is_behind = false;

  // Whether the node knows that its log is not whole.
  bool lacks_records() const { return records == TailLoss::certain || is_behind; }
  friend bool operator==(const Loss&, const Loss&) = default;
};

// Describes the log as a sync began.
struct SyncMark {
  ByteCount offset = {};  // The log's end.
  Loss loss = {};
  // The node's promises. They say nothing about the log, which may have lost their records. A mark
  // that replaces a missing or an older one has no generation.
  Generation generation = {};
  NodeId vote = {};
  ByteCount start = {};  // The bytes before this offset are not needed, and may be a hole.
  // The bytes below this offset were written without a mark of this format. Only there does
  // recovery search behind a break (break_search.h).
  ByteCount search_below = {};
  // The newest snapshot, and all records after its LSN, lie at or after this offset. So a break
  // between `start` and here loses nothing. 0 if there is no snapshot.
  ByteCount covered_below = {};

  // Returns the mark to assume for a log of `size` bytes that has none.
  static constexpr SyncMark none(ByteCount size = ByteCount(UINT64_MAX)) {
    return {.search_below = size};
  }
  friend bool operator==(const SyncMark&, const SyncMark&) = default;
};

}  // namespace quorate
