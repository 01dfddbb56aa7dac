// What is durable here, and what is applied? The log of one node with the state built from it.
//
// Invariant: applied <= durable on a follower, or what a snapshot holds; on a leader applied <=
// high-water mark; both never beyond the last LSN. durable() is what the disk has confirmed by a
// sync, in terms of the log as it stands now: since offsets are never used twice (wal.h), a late
// sync can't confirm other records than it wrote.
#pragma once

#include <optional>

#include "core/base/check.h"
#include "core/base/ids.h"
#include "core/log/wal.h"
#include "core/protocol/snapshot_writer.h"
#include "core/protocol/state_machine.h"

namespace quorate {

// Returns the state in the log's snapshot; nothing if there is none that this release can read.
std::optional<DecodedState> decoded_snapshot(const Wal& wal, StateDecoder decoder);

class ReplicatedLog {
 public:
  ReplicatedLog() = default;
  // Requires that all of the Wal's bytes are durable, and that nothing was applied to `machine`.
  // What a snapshot holds is applied at once.
  explicit ReplicatedLog(Wal wal, StateMachine machine = {},
                         ByteCount step_bytes = NodeConfig().step_bytes);

  // Whether the snapshot of that log, if it has one, is a state. The constructor requires it.
  static bool can_read(const Wal& wal, std::size_t max_sessions);

  const Wal& wal() const { return wal_; }
  const Kv& state() const { return machine_.kv(); }
  const Sessions& sessions() const { return machine_.sessions(); }
  bool has_begun() const { return !last().is_none(); }
  // Whether it begins with an installed snapshot that is not durable yet.
  bool awaits_durable_snapshot() const { return durable_ < wal_.base(); }
  Lsn last() const { return wal_.last_lsn(); }
  Lsn durable() const { return durable_; }
  Lsn applied() const { return applied_; }
  Generation generation() const { return wal_.generation(); }
  // Is this node's word about its generation, and its vote there, backed by its disk?
  bool generation_is_durable() const { return synced_ >= generation_end_; }

  Lsn append(ClientId client, std::uint64_t sequence, Op op, std::string_view key,
             std::string_view value) {
    return wal_.append(generation(), client, sequence, op, key, value);
  }
  void append_shipped(const RecordView& record, ByteSpan encoded) {
    wal_.append_shipped(record, encoded);
  }
  void enter(Generation generation, NodeId vote = {});
  void vote(NodeId candidate);
  // Takes back all after `keep`. With `rebuild`, the state machine is built anew where it had
  // applied what is cut, as far as one step reaches. Returns whether that was so.
  bool cut(Lsn keep, bool rebuild);
  void forget_unwritten(ByteCount end);

  // ---- snapshots

  // Takes one of the present state, in chunks of at most so many bytes; the log's records up to
  // `base` may go with it. Requires wal().base() <= base <= applied().
  void take_snapshot(Lsn up_to, Lsn base, ByteCount chunk_bytes);
  // The same in steps: begin, continue until that returns true, then finish. It is abandoned when
  // the state is built anew, or when chunks come from another node.
  void begin_snapshot(Lsn up_to);
  bool continue_snapshot(ByteCount chunk_bytes) {
    return writer_->step(machine_.kv(), wal_, step_bytes_, chunk_bytes);
  }
  void finish_snapshot(Lsn base);
  void abandon_snapshot();
  // Null unless one is being taken in steps.
  const SnapshotWriter* writer() const { return writer_ ? &*writer_ : nullptr; }

  // A part of another node's snapshot. A large one is decoded as it comes.
  void append_chunk(const SnapshotId& id, std::uint64_t at, ByteSpan bytes);
  // What is partial in the log is whole: it takes the place of log and state, if it is a state and
  // has the CRC that it should have. Or else it is given up. Returns whether it was installed. It
  // is durable, and this node's word worth something, only when durable() is there.
  bool install_partial(const AfterInstall& after, bool at_once_durable = false);
  // The last one that had the right CRC and yet was no state: a newer release has taken it.
  const SnapshotId& unknown_snapshot() const { return unknown_snapshot_; }
  // Is the newest snapshot durable, and the log before it still here?
  bool can_drop_head() const {
    return is_durable(wal_.snapshot_end()) && wal_.needed_from() > wal_.begin();
  }
  void drop_head() { wal_.drop_head(); }
  // Frees the memory of up to a segment of the dropped head. Returns the offset up to which the
  // file's room may be given back.
  ByteCount release_head();
  bool has_head_to_release() const { return released_ < wal_.begin(); }
  // Frees a step's worth of replaced keys and finished writers.
  void free_garbage();
  bool has_garbage() const { return old_kv_ || old_writer_; }
  bool is_durable(ByteCount up_to) const { return synced_ >= up_to; }

  // A sync has confirmed the file up to there. Returns whether durable() grew.
  bool synced(ByteCount up_to);

  // Whether the records up to `limit` can be applied in one step, and how far one step gets.
  // Both require applied() < limit <= last().
  bool is_within_step(Lsn limit) const {
    return limit == applied_.next() ||
           wal_.end_of(limit) - wal_.begin_of(applied_.next()) <= step_bytes_;
  }
  Lsn end_of_step(Lsn limit) const;
  // Applies the next record (StateMachine::apply). Requires applied() < last().
  Applied apply_next(bool asks_sessions = true) {
    QUORATE_CHECK(applied_ < last(), "only what is in the log can be applied");
    applied_ = applied_.next();
    return machine_.apply(wal_.record(applied_), asks_sessions);
  }
  void apply_again(const RecordView& record) { machine_.apply(record); }

 private:
  // Freeing bytes is much cheaper than handling them, so a segment is several steps long.
  static constexpr std::uint64_t kStepsPerSegment = 8;

  // What is decoded of the partial snapshot. Equal ids mean equal bytes, so it stays good when the
  // disk refuses chunks and they come again.
  struct Incoming {
    SnapshotId id;
    std::uint64_t size = 0;
    std::uint32_t crc = 0;
    StateDecoder decoder;
  };

  ByteCount segment_bytes() const { return ByteCount(kStepsPerSegment * step_bytes_.value()); }
  void decode_partial();
  bool replace_state(std::optional<DecodedState> state);
  void rebuild(Lsn up_to);
  // The state that the newest snapshot holds; none: the empty one.
  void load_snapshot();

  Wal wal_;
  StateMachine machine_;
  ByteCount synced_;
  ByteCount generation_end_;  // where the record of the present generation ends
  Lsn durable_;
  Lsn applied_;
  // What was applied of the log that an installed snapshot took the place of, while the file may
  // refuse that still.
  Lsn replaced_;
  ByteCount step_bytes_ = NodeConfig().step_bytes;
  ByteCount released_;
  Bytes scratch_;  // a snapshot that is taken at once
  std::optional<SnapshotWriter> writer_;
  std::optional<Incoming> incoming_;
  SnapshotId unknown_snapshot_;
  std::optional<SnapshotWriter> old_writer_;
  std::optional<Kv> old_kv_;
};

}  // namespace quorate
