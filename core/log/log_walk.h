// Finds the records in the bytes of a log file, including those that follow damaged bytes. wal.h
// interprets the records.
//
// Both functions require a mirror of one segment, and keep only a little of a StoredLog in memory.
#pragma once

#include <cstddef>
#include <functional>

#include "core/log/log_mirror.h"
#include "core/log/record_codec.h"

namespace quorate {

// Returns where the first intact record after the damaged one at `at` begins, or else the end of
// the file. Both positions count from file.begin().
//
// `is_begin` says that a record began at `at`. Damaged records are then skipped whole as long as
// their size is known, because a client's value may contain bytes that look like a record. Once a
// size is unknown, `is_begin` is cleared, and any byte may be the first of a record.
std::size_t next_sound(const LogMirror& file, std::size_t at, bool& is_begin);

struct LogPiece {
  enum class Kind {
    record,
    zeros,   // Never written, dropped for a snapshot, or lost.
    broken,  // Any other bytes that this release can't parse as a record.
  };
  Kind kind = Kind::record;
  ByteCount offset;
  ByteCount size;
  RecordView record = {};  // Views into the file, if the piece is a record.
};

// Returns false to end the walk.
using LogVisitor = std::function<bool(const LogPiece&)>;

// Divides the whole file into pieces, and visits them in order.
void walk_log(const LogMirror& file, const LogVisitor& visit);

}  // namespace quorate
