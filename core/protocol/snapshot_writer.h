// Writes the snapshot of a large state to the log in bounded steps, while writes go on.
//
// The bytes are those of encode_state() at the moment it began. They are sorted by key, and every
// chunk names the size and CRC of the whole, so it is a merge sort with three passes:
//   1. copy the entries (Kv::walk) into sorted runs, one run per step;
//   2. merge the runs to learn size and CRC;
//   3. merge them again, into chunks.
// Merging twice costs less memory than keeping the result: one encoded copy of the state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/log/wal.h"
#include "core/protocol/state_machine.h"

namespace quorate {

// What handling one entry counts for in the budget of a step, besides its bytes.
inline constexpr std::size_t kEntryCostBytes = 128;

class SnapshotWriter {
 public:
  // Begins a walk over the machine's keys. `lsn` and `generation` are those of its last record.
  SnapshotWriter(StateMachine& machine, Lsn lsn, Generation generation);

  // Handles about `step_bytes` of the state. Returns whether all chunks are in the log, which
  // lacks only the note then. Chunks of the step before that the disk refused are appended again;
  // nobody else may append chunks meanwhile.
  bool step(Kv& kv, Wal& wal, ByteCount step_bytes, ByteCount chunk_bytes);

  // Size and CRC are final once chunks are written.
  const SnapshotId& id() const { return id_; }
  // Where its last chunk ends in the file; none before the first, and after refused().
  ByteCount written_to() const { return written_to_; }
  // The disk has refused the chunks of the last step.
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
  std::vector<Cursor> heap_;  // of the runs that have entries left, least key on top
  Bytes piece_;
  std::uint64_t piece_at_ = 0;  // in the snapshot
  ByteCount written_to_;
};

}  // namespace quorate
