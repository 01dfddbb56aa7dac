// Writes the snapshot of a large state to the log in bounded steps, while writes go on.
//
// The bytes are those of encode_state() at the moment the writer was created. They are sorted by
// key, and every chunk names the size and CRC of the whole snapshot, so the writer does a merge
// sort with three passes:
//   1. copy the entries (Kv::walk) into sorted runs, one run per step;
//   2. merge the runs to learn size and CRC;
//   3. merge them again, into chunks.
// Merging twice costs less memory than keeping the result: the writer holds only one encoded copy
// of the state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/log/wal.h"
#include "core/protocol/state_machine.h"

namespace quorate {

// The fixed cost of one entry in the budget of a step, in addition to the entry's bytes.
inline constexpr std::size_t kEntryCostBytes = 128;

class SnapshotWriter {
 public:
  // Begins a walk over the machine's keys. `lsn` and `generation` are those of its last record.
  SnapshotWriter(StateMachine& machine, Lsn lsn, Generation generation);

  // Processes about `step_bytes` of the state. Returns true once all chunks are in the log, so that
  // only the snapshot's closing record (its Note, see snapshot_format.h) is missing. If the disk
  // refused chunks of the previous step, they are appended again. No other code may append chunks
  // between steps.
  bool step(Kv& kv, Wal& wal, ByteCount step_bytes, ByteCount chunk_bytes);

  // Size and CRC are final once chunks are written.
  const SnapshotId& id() const { return id_; }
  // Returns the file offset after the last chunk; none before the first chunk and after refused().
  ByteCount written_to() const { return written_to_; }
  // Call it when the disk refused the chunks of the last step.
  void refused() { written_to_ = ByteCount(); }
  // Frees up to `count` runs of a writer that is no longer used. Returns whether any are left.
  bool discard(std::size_t count);

 private:
  enum class Pass : std::uint8_t { copy, measure, write };
  // The next entry of a run.
  struct Cursor {
    std::size_t run = 0;
    std::size_t at = 0;
  };

  void copy_run(Kv& kv, std::size_t budget);
  void measure(std::size_t budget);
  bool write(Wal& wal, std::size_t budget, std::size_t chunk_bytes);

  void begin_merge(Pass pass);
  // Replaces piece_ by the bytes that follow it.
  void merge_piece(std::size_t budget);
  ByteSpan rest_of(const Cursor& cursor) const {
    return ByteSpan(runs_[cursor.run]).subspan(cursor.at);
  }
  bool is_after(const Cursor& a, const Cursor& b) const;

  SnapshotId id_;
  Pass pass_ = Pass::copy;
  Bytes sessions_;
  std::vector<Bytes> runs_;
  std::vector<Cursor> heap_;  // a cursor for each unfinished run, least key on top
  Bytes piece_;
  std::uint64_t piece_at_ = 0;  // the offset of `piece_` in the snapshot
  ByteCount written_to_;
};

}  // namespace quorate
