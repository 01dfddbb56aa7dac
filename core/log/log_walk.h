// Finds the records in the bytes of a log file, including those that follow damaged bytes. wal.h
// interprets the records.
//
// All functions require a mirror of one segment, and keep only a little of a StoredLog in memory.
#pragma once

#include <cstddef>
#include <functional>

#include "core/log/log_mirror.h"
#include "core/log/record_codec.h"

namespace quorate {

// Returns the first offset after `at`, and before `to`, of an intact record that names its own
// offset, or else `to`. A data record does not count, since a client's value may contain one.
ByteCount next_note(const LogMirror& file, ByteCount at, ByteCount to);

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

// Divides the whole file into pieces, and visits them in order. After a broken piece whose size is
// lost, it may list records that are part of a client's value.
void walk_log(const LogMirror& file, const LogVisitor& visit);
// Whether the file has any intact record.
bool has_record(const LogMirror& file);

}  // namespace quorate
