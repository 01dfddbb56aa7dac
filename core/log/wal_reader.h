// Reads a log file from an offset up to its first break, and rebuilds the Wal that wrote it.
//
// The records are replayed in the order of the file. A snapshot's note says at which earlier offset
// the records that it keeps begin, so the reader goes back there once for each snapshot. It never
// looks behind a break: that is a separate step, which few starts need (break_search.h).
#pragma once

#include <cstdint>
#include <optional>

#include "core/log/wal.h"

namespace quorate {

enum class ReadOutcome : std::uint8_t {
  record,       // An intact record. A reading does not stop there.
  end_of_file,  // The last record ends where the file does.
  // A power loss has torn these bytes, or the disk has changed them: the CRC is wrong, or the
  // record is incomplete or out of place. Only the mark tells which of the two has happened.
  broken,
  unknown_record,  // The CRC is right, but a newer release has written the record.
};

// Why and where a reading has stopped.
struct ReadStop {
  ReadOutcome outcome;
  ByteCount at;
};

class WalReader {
 public:
  // Reads from wal.begin() on. Requires that `wal` has its file's bytes, and no records yet.
  WalReader(Wal& wal, CoveredCuts cuts);

  ReadStop read();

  // Where the log ends. 0 if its head was dropped for a snapshot that could not be read.
  ByteCount log_end() const { return gap_.value_or(at_); }
  // Whether the Wal may contain something from beyond log_end().
  bool has_read_too_far() const { return gap_ || at_ < wal_.snapshot_end(); }
  // From the last cut or snapshot, see record_format.h.
  Lsn restore_until() const { return restore_until_; }

 private:
  friend class BreakSearch;

  // Decodes the bytes at `at_` into `next_`.
  ReadOutcome scan();
  // Each of these takes `next_`. It returns false if that record does not follow from the log.
  bool replay();
  bool replay_cut();
  bool replay_snapshot(bool may_lack_head);
  void replay_chunk();
  // Passes `next_` in a gap, where only the records of a snapshot count.
  void skip(bool may_lack_head);
  bool is_new() const { return at_ >= wal_.snapshot_end(); }  // and not met for the second time
  bool ignores_cut() const {
    return cuts_ == CoveredCuts::skip && next_.record.lsn < wal_.snapshot().lsn;
  }
  void advance() { at_ = at_ + ByteCount(next_.size); }

  Wal& wal_;
  CoveredCuts cuts_;
  ByteCount at_;
  RecordScan next_;
  // Set while the records at `at_` mean nothing, since earlier ones are missing. The log ends at
  // this offset, unless a snapshot replaces the missing records.
  std::optional<ByteCount> gap_;
  Lsn restore_until_;
};

}  // namespace quorate
