// What does this node's log hold? The write-ahead log as a value: a mirror of the file, and an
// index.
//
// The mirror holds the file's bytes, from begin() on; whoever owns the Wal appends to the file what
// grew at the mirror's end. The log proper is what the file's records say when they are taken in
// order: a data record adds one LSN, a cut record takes back all after its LSN, a generation record
// sets the generation, and a snapshot stands for all records up to base() (snapshot_format.h).
// Invariants:
// - LSNs run on from base() without a hole, and their generations never fall;
// - a record with a higher LSN lies at a higher offset;
// - base() <= snapshot().lsn <= last_lsn();
// - the mirror's end is never taken back but by forget_unwritten(), for bytes that no file has
//   taken; its beginning only by drop_head(), for bytes that nobody needs.
// Offsets are ByteCounts from the file's beginning, and stay what they are when its head is
// dropped.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/log/log_index.h"
#include "core/log/log_mirror.h"
#include "core/log/record_codec.h"
#include "core/log/snapshot_format.h"
#include "core/log/sync_mark.h"

namespace quorate {

// What recovery found.
struct WalRecovery {
  ByteCount broken_at;   // the file's first break, or else its end
  ByteCount torn_bytes;  // cut from the mirror's end: the file must follow
  // The first record that a newer release has written. Then nothing else that was found counts.
  std::optional<ByteCount> unknown_at = {};
  bool is_corrupt = false;  // the log ends before its mark
  Loss loss = {};           // that, together with what the mark had stored
  // A break in records that the snapshot covers. It loses nothing, but the disk is failing.
  std::optional<ByteCount> covered_break = {};

  bool torn() const { return !torn_bytes.is_none(); }
};

class Wal {
 public:
  static constexpr ByteCount kAll{UINT64_MAX};

  Wal() = default;

  // Reads a whole file, of which all before `begin` was dropped. The log ends at the first break,
  // and what follows is dropped from the mirror. If the snapshot for which a head was dropped can't
  // be read, the log is empty and begins at offset 0 again. After a break below mark.covered_below
  // the log begins at that offset, if its snapshot is intact.
  // Only below mark.search_below does it search behind other breaks (break_search.h).
  static Wal recover(Bytes file, WalRecovery& found, ByteCount begin = {},
                     const SyncMark& mark = SyncMark::none()) {
    return recover_from(LogMirror(begin, std::move(file)), found, mark);
  }
  // Requires a mirror of one segment.
  static Wal recover_from(LogMirror file, WalRecovery& found,
                          const SyncMark& mark = SyncMark::none(),
                          CoveredCuts cuts = CoveredCuts::replay, const LogIndex& index = {});
  // Like recover_from(), but takes no memory for each record. The result is read-only, and can't
  // look up records by their LSN.
  static Wal outline(LogMirror file, WalRecovery& found, const SyncMark& mark = SyncMark::none()) {
    return recover_from(std::move(file), found, mark, CoveredCuts::replay, LogIndex::outline());
  }
  // Returns the mark to store once the file is synced up to end().
  SyncMark mark(const Loss& loss) const {
    const ByteCount start = needed_from();
    const bool has_break = last_break_ && *last_break_ >= start;
    return {.offset = end(),
            .loss = loss,
            .generation = generation_,
            .vote = voted_for_,
            .start = start,
            .search_below = has_break ? found_mark_.search_below : ByteCount(),
            .covered_below = covered_below()};
  }

  // The low-water mark: of the records up to there only the snapshot is left. 0: all are here.
  Lsn base() const { return index_.base(); }
  Lsn last_lsn() const { return index_.last(); }
  Generation last_generation() const { return generation_at(last_lsn()); }
  // Of the record at that LSN; none for LSN 0, and before base(). Requires lsn <= last_lsn().
  Generation generation_at(Lsn lsn) const {
    if (lsn > base()) return index_.generation_at(lsn);
    return lsn == base() ? base_generation_ : Generation();
  }
  // The greatest LSN up to `at_most` whose generation is not above `generation`; 0 if there is
  // none. Where that is before base(), nobody knows any more: an LSN before it.
  Lsn last_of_generation(Generation generation, Lsn at_most) const;

  // The generation this node lives in: the greatest one in the log, or in its mark.
  Generation generation() const { return generation_; }
  // To whom this node gave its vote in generation(); none: to nobody.
  NodeId voted_for() const { return voted_for_; }

  ByteCount begin() const { return begin_; }
  ByteCount end() const { return mirror_.end(); }
  // Where the record begins and ends in the file. Requires base() < lsn <= last_lsn().
  ByteCount begin_of(Lsn lsn) const { return index_.at(lsn).offset; }
  ByteCount end_of(Lsn lsn) const { return index_.at(lsn).offset + ByteCount(index_.at(lsn).size); }
  // Requires begin() <= from <= to <= end() within one segment (seal()), or from == to: no bytes.
  ByteSpan bytes(ByteCount from, ByteCount to) const {
    if (from == to) return {};
    const ByteSpan rest = mirror_.records(from, (to - from).value());
    QUORATE_CHECK((to - from).value() <= rest.size(), "a view of the log lies in one segment");
    return rest.first((to - from).value());
  }
  // Views into the mirror: good until the log changes. Requires base() < lsn <= last_lsn().
  RecordView record(Lsn lsn) const { return read_record(record_bytes(lsn)); }
  ByteSpan record_bytes(Lsn lsn) const {
    return mirror_.records(index_.at(lsn).offset, 1).first(index_.at(lsn).size);
  }
  // Records from `first` on that lie side by side, up to `at_most` bytes but at least one record:
  // the last one's LSN. Requires base() < first <= last_lsn().
  Lsn run_from(Lsn first, ByteCount at_most) const;

  // Appends the data record that follows the last. Returns its LSN.
  Lsn append(Generation generation, ClientId client, std::uint64_t sequence, Op op,
             std::string_view key, std::string_view value);
  // Appends a data record as it was shipped. Requires that its CRC was checked, and
  // record.lsn == last_lsn().next().
  void append_shipped(const RecordView& record, ByteSpan encoded);
  // From now on this node lives in `generation`. Requires that it is above generation().
  void enter(Generation generation, NodeId vote = {});
  // In generation() this node's vote goes to that one. Requires that it has given none there.
  void vote(NodeId candidate);
  // Only records up to `keep` count any longer.
  // Requires snapshot().lsn <= keep <= last_lsn().
  void cut(Lsn keep);

  // ---- snapshots

  // The newest that is whole.
  const SnapshotId& snapshot() const { return snapshot_.id; }
  // Where it is whole in the file.
  ByteCount snapshot_end() const { return snapshot_.note_end; }
  // From there on the file is needed, once that is durable.
  ByteCount needed_from() const;
  // What is here of one that is not whole yet.
  const SnapshotId& partial() const { return partial_.id; }
  std::uint64_t partial_held() const { return partial_.held; }
  // The bytes of the newest one from there on, as many as lie side by side. A view into the mirror.
  // Requires at < snapshot().size.
  ByteSpan snapshot_bytes(std::uint64_t at) const { return bytes_of(snapshot_, at); }
  // The same of the partial one. Requires at < partial_held().
  ByteSpan partial_bytes(std::uint64_t at) const { return bytes_of(partial_, at); }
  void read_snapshot(Bytes& to) const;

  // Appends the next bytes of that snapshot; at 0 it begins, and another that was begun is given
  // up. Requires that they are not empty, and at == partial_held() if it is not 0.
  void append_chunk(const SnapshotId& id, std::uint64_t at, ByteSpan bytes);
  void give_up_partial() { partial_ = {}; }
  // What is partial is whole and becomes the newest snapshot; its records up to `base` may go.
  // Requires base() <= base <= snapshot <= last_lsn(), and no lower base than the last snapshot's.
  void finish_snapshot(Lsn base);
  // The same, of one that another node gave: no record is kept beside it.
  void install_snapshot(const AfterInstall& after);
  // Drops what is before needed_from(). Requires that the file is durable up to snapshot_end().
  void drop_head();

  // ---- the mirror

  // Ends the mirror's last segment at `written` if it has `segment_bytes` by then. Requires that
  // the file has all up to there, and that a record ends there.
  void seal(ByteCount written, ByteCount segment_bytes) {
    if (written >= mirror_.tail_begin() + segment_bytes) [[unlikely]]
      mirror_.seal(written, segment_bytes + ByteCount(segment_bytes.value() / 2));
  }
  // Frees the memory of dropped bytes. Requires before <= begin().
  void release(ByteCount before) { mirror_.release(before); }

  // The file took the mirror only up to `end`: the log becomes what it was there.
  void forget_unwritten(ByteCount end);

 private:
  friend class WalReader;
  friend class BreakSearch;

  // A log without records, for a WalReader to fill from `begin` on.
  Wal(LogMirror file, ByteCount begin, LogIndex index, const SyncMark& mark)
      : mirror_(std::move(file)), begin_(begin), index_(std::move(index)), found_mark_(mark) {}

  // See SyncMark::covered_below.
  ByteCount covered_below() const {
    if (snapshot_.id.is_none()) return {};
    return std::min(note_.follows_at, snapshot_.chunks.front().offset);
  }
  // Forgets all records. The next one follows `base`, which was of that generation.
  void begin_behind(Lsn base, Generation generation);
  ByteSpan bytes_of(const StoredSnapshot::Chunk& chunk) const;
  ByteSpan bytes_of(const StoredSnapshot& snapshot, std::uint64_t at) const;
  void forget_chunks(ByteCount from);
  void append_snapshot_note(const snapshot_format::Note& note);
  void write(const RecordView& record);
  void append_note(Op op, Lsn lsn, std::uint64_t sequence);
  void live_in(Generation generation, NodeId vote);

  LogMirror mirror_;
  ByteCount begin_;  // all before is dropped
  LogIndex index_;   // of the data records
  Generation base_generation_;
  StoredSnapshot snapshot_;
  snapshot_format::Note note_;  // of it
  StoredSnapshot partial_;
  Generation generation_;
  NodeId voted_for_;
  SyncMark found_mark_;                  // for reading the file again
  std::optional<ByteCount> last_break_;  // the last one that recovery has passed
  // From here on there are only data records and chunks of partial_, which are easy to take back.
  ByteCount plain_from_;
  // What the last enter() has changed. A node with a full disk tries to enter its peers' generation
  // again and again, and must not read its whole log anew each time.
  struct {
    ByteCount note_end;
    Generation generation;
    NodeId voted_for;
    ByteCount plain_from;
  } before_enter_;
};

}  // namespace quorate
