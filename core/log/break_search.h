// Continues a reading behind a break, in bytes that were written without a mark of today's format.
//
// Without a mark, a log's start is not known: its file may begin in the middle of a dropped record.
// And stored logs of the folder formats 1 to 4 keep their breaks after a repair. So the search
// looks for the next record that names its own offset. The log continues if a whole snapshot
// follows, or a cut that keeps only records from before the break. The file is never changed.
#pragma once

#include "core/log/wal_reader.h"

namespace quorate {

class BreakSearch {
 public:
  // Searches only behind breaks before the offset `below` (SyncMark::search_below).
  BreakSearch(WalReader& reader, ByteCount below)
      : reader_(reader), wal_(reader.wal_), below_(below) {}

  // Like WalReader::read(), but returns the first break behind which the log does not continue.
  ReadStop read();
  // Returns a break that read() has passed in the covered records that the log's snapshot keeps.
  std::optional<ByteCount> covered_break() const {
    return covered_break_ >= wal_.needed_from() ? covered_break_ : std::nullopt;
  }

 private:
  // Both return false if the search is over.
  bool pass_break();
  bool close_gap();

  WalReader& reader_;
  Wal& wal_;
  ByteCount below_;
  std::optional<ReadStop> stop_;  // since the log has last continued
  std::optional<ByteCount> covered_break_;
};

}  // namespace quorate
