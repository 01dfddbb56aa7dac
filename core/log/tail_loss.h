// What a starting node can tell, from its own files, about records lost at the end of its log.
//
// Damage in the middle of a log is followed by intact records, which tell how far the log reached.
// Damage at its end leaves no such evidence, so the synced offset (the *mark*, see SyncMark) is
// stored outside the log.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/base/ids.h"

namespace quorate {

// Whether the log has lost a tail that was synced. Ordered by severity. The numbers are stored on
// disk.
enum class TailLoss : std::uint8_t {
  none = 0,      // The log ends exactly at its mark.
  possible = 1,  // The log may have been synced beyond its mark, as after any crash.
  unknown = 2,   // The mark is gone: it is damaged or missing, or the folder is empty.
  certain = 3,   // The log breaks before its mark, or the operator has replaced the disk.
};

struct SyncMark {
  ByteCount offset;                // The log was synced at least up to here.
  TailLoss loss = TailLoss::none;  // Found at an earlier start, and not resolved since.

  // Returns the loss of a log whose last intact record ends at `intact_end`, in a file that ends at
  // `file_end`.
  TailLoss judge(ByteCount intact_end, ByteCount file_end) const {
    if (intact_end < offset) return TailLoss::certain;
    const bool is_exact = file_end == offset && !offset.is_none();
    return std::max(loss, is_exact ? TailLoss::none : TailLoss::possible);
  }
  friend bool operator==(const SyncMark&, const SyncMark&) = default;
};

}  // namespace quorate
