// The log that one node's file really holds.
//
// It reads the bytes that reach each node's file, by the published format alone, and never asks the
// code under test what it believes. Per node it keeps the log that these bytes amount to, what of
// it is durable, and which records a fault has broken. A record is told by its chain: a number made
// of its content and of the chain before it, so two nodes whose chains agree at an LSN agree in all
// before it. Every append costs the same, however long the log is; only a crash makes it look at
// the whole file.
//
// It is no second recovery: a broken record stays in the log until the node truncates its file, and
// always_recovery_is_honest judges where the node does so. *Durable* means that a whole sync has
// covered the bytes, the mark's step included.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/log/record_format.h"
#include "core/log/snapshot_format.h"

namespace quorate::sim {

struct DiskRecord {
  Lsn lsn;
  Generation generation;
  std::uint64_t chain = 0;
  ByteCount end;  // in the file
  std::uint64_t sequence = 0;
};

class DiskLog {
 public:
  void clear();

  // A record that was appended. Good until the next one is.
  struct Added {
    Op op = Op::set;
    bool sound = true;                   // its CRC fits its content
    const DiskRecord* record = nullptr;  // of a cut: the LSN kept
    ByteSpan bytes;                      // all of it
    // Only of what is no data:
    Lsn cut_last;                   // of a cut or an install: the last LSN before it ...
    std::uint64_t first_taken = 0;  // ... and the chain of the first record that it took back
    SnapshotId snapshot;            // of a snapshot's note
    bool installs = false;          // likewise: it takes the place of a log that lacks its record
    bool is_whole = true;           // likewise: its chunks are there, and have its size and CRC

    // What few ask for is read when they do.
    std::string_view key() const { return as_text(bytes.subspan(record_format::kKey, key_size())); }
    std::string_view value() const {
      return as_text(bytes.subspan(record_format::kFixed + key_size()));
    }

   private:
    std::size_t key_size() const {
      const std::size_t said = load_le<std::uint16_t>(bytes.data() + record_format::kKeyLength);
      return std::min(said, bytes.size() - record_format::kFixed);
    }
  };
  // Takes the first record of what was appended, and moves on to the next. Null: there was none.
  const Added* append_next(ByteSpan& bytes) {
    return bytes.empty() ? nullptr : append_first(bytes);
  }
  void append(ByteSpan bytes) {
    while (append_next(bytes) != nullptr) {
    }
  }
  // What stands at the LSN of the snapshot that was installed just now. Makes the chains behind it
  // what they should be.
  [[gnu::noinline]] void installed(std::uint64_t chain);
  // A starting node has read its file, and keeps this much of it.
  void recovered(ByteSpan file);
  // What is before that place can't be read.
  void dropped(ByteCount before) {
    dropped_ = before;
    once_dropped_ = std::max(once_dropped_, before);
  }
  ByteCount dropped() const { return dropped_; }
  void durable(ByteCount up_to);
  // A crash or a fault has changed the file. `promised` is the generation in the node's mark.
  void changed(ByteSpan file, Generation promised);
  // Whether durable records have been lost since the last tail_recovered().
  bool has_lost_tail() const { return lost_up_to_.has_value(); }
  void tail_recovered() { lost_up_to_.reset(); }
  // Where the intact records end that begin at `start`.
  ByteCount first_break(ByteCount start) const;
  // Whether the range has a whole snapshot, and the records that it keeps.
  bool has_snapshot_within(ByteCount begin, ByteCount end) const;
  // Whether a snapshot needs the file just from `offset` on, and is intact from there to its note.
  bool has_intact_snapshot_at(ByteCount offset) const;
  // The first broken record of the log that no snapshot covers, or none.
  Lsn first_broken_record() const;

  // A snapshot stands for the records up to there.
  Lsn base() const { return base_.lsn; }
  Lsn last() const { return Lsn(base_.lsn.value() + log_.size()); }
  // Requires base() <= lsn <= last(), and lsn > 0.
  const DiskRecord& record(Lsn lsn) const {
    return lsn <= base_.lsn ? base_ : entries_[log_[lsn.value() - base_.lsn.value() - 1]].record;
  }
  bool has(Lsn lsn, std::uint64_t chain) const {
    return lsn <= last() && record(lsn).chain == chain;
  }
  // Whether that vote is durable in the file, or was until damage took it.
  [[gnu::noinline]] bool has_vote(Generation generation, NodeId candidate) const;
  // Up to there both hold the same; what snapshots stand for is judged when they come.
  bool agrees_with(const DiskLog& other, Lsn lsn) const {
    if (lsn > last() || lsn > other.last()) return false;
    return lsn <= std::max(base(), other.base()) || record(lsn).chain == other.record(lsn).chain;
  }
  // The newest snapshot that is whole.
  Lsn snapshot() const { return in_force_ == 0 ? Lsn() : in_force().id.lsn; }
  // From there on the file is needed, by whoever will read what is durable of it.
  ByteCount needed_from() const;
  // Of the newest snapshot that is whole before `end`: the offset below which the file has only
  // records that this snapshot covers. 0 if there is no such snapshot.
  ByteCount covered_below(ByteCount end) const;
  // The bytes before this offset may be dropped. That is needed_from(), plus the records kept
  // before a durable snapshot if they follow a break, or were already dropped for a lost snapshot.
  ByteCount expendable_below() const;
  Lsn durable_lsn() const { return durable_lsn_; }
  // The same; or, while an installed snapshot is not durable, that of the log before it, which is
  // what a crash would leave.
  Lsn left_by_crash() const { return std::max(durable_lsn_, replaced_lsn_); }
  ByteCount durable_bytes() const { return durable_bytes_; }
  ByteCount whole_end() const { return entries_.empty() ? ByteCount() : entries_.back().end(); }
  Generation generation() const { return generation_; }
  ByteCount generation_end() const { return generation_end_; }
  // Would it live in that after a crash, too? Its vote there may be younger.
  bool generation_is_durable() const { return generation_end_ <= durable_bytes_; }
  // Holds that record, durably; or held it before its disk was damaged at rest, and is to get it
  // back.
  bool holds(Lsn lsn, std::uint64_t chain) const {
    if (lsn <= durable_lsn_ && (lsn < base() || record(lsn).chain == chain)) return true;
    return lsn <= lost_up_to_;
  }
  bool bytes_are_malformed() const { return malformed_; }

 private:
  struct Entry {  // everything in the file, in its order
    DiskRecord record;
    ByteCount begin;
    std::uint32_t content = 0;  // its CRC, as computed anew
    Op op = Op::set;
    bool is_damaged = false;
    ByteCount end() const { return record.end; }
  };

  // A snapshot's note in the file.
  struct Note {
    std::uint32_t index = 0;            // of its entry ...
    std::vector<std::uint32_t> chunks;  // ... and those of its chunks
    SnapshotId id;
    DiskRecord base;  // the last record that went with it
    ByteCount starts_at;
    ByteCount follows_at;
    bool is_void = false;  // it is broken, and its node has started without it
  };

  // Every record says in which generation its node lived.
  void live_in(const DiskRecord& record) {
    if (record.generation <= generation_) return;
    generation_ = record.generation;
    generation_end_ = record.end;
  }
  static std::uint64_t chained(std::uint64_t before, std::uint64_t content);
  static bool sound(ByteSpan file, const Entry& entry);
  const Added* append_first(ByteSpan& bytes);
  // A data record goes on with the log.
  void join(std::uint32_t index, Entry& entry) {
    const Lsn before = last();
    if (entry.record.lsn != before.next()) malformed_ = true;
    entry.record.chain = chained(record(before).chain, entry.content);
    live_in(entry.record);
    log_.push_back(index);
  }
  [[gnu::noinline]] void append_other(std::uint32_t index);
  void take(std::uint32_t index);
  void shorten(ByteSpan file);
  void forget_chunks(std::uint64_t from);
  // Returns the intact copy of a chunk that an interrupted snapshot has left, or else `chunk`.
  std::uint32_t intact_copy_of(std::uint32_t chunk) const;
  void read_partial(ByteSpan file);
  void read_chunk(std::uint32_t index);
  void read_note(std::uint32_t index);
  const Note& in_force() const { return notes_[in_force_ - 1]; }
  // Returns the newest snapshot that is whole before `end`, or null.
  const Note* newest_note(ByteCount end) const;
  // Requires that the note has chunks.
  ByteCount covered_below(const Note& note) const {
    return std::min(note.follows_at, entries_[note.chunks.front()].begin);
  }
  void rebuild();
  void advance_durable();

  std::vector<Entry> entries_;
  std::vector<std::uint32_t> log_;  // by LSN, behind the base: which of them
  DiskRecord base_;                 // where the log begins; its end is where that is said
  std::vector<Note> notes_;
  std::size_t in_force_ = 0;  // the how manyeth of them the log begins with; 0: none
  // The chunks that no note has followed yet: which entries, and their bytes.
  SnapshotId partial_;
  std::vector<std::uint32_t> partial_chunks_;
  Bytes partial_bytes_;
  Added added_;
  ByteCount size_;
  ByteCount durable_bytes_;
  ByteCount dropped_;
  ByteCount once_dropped_;  // A power loss may have brought these bytes back.
  Lsn durable_lsn_;
  Lsn replaced_lsn_;  // of the log before an installed snapshot, until that is durable
  Generation generation_;
  ByteCount generation_end_;  // of the first record that says it
  Generation promised_;
  std::optional<Lsn> lost_up_to_;       // how far the log reached with its lost tail
  std::vector<DiskRecord> lost_votes_;  // in all lost tails
  bool malformed_ = false;
};

}  // namespace quorate::sim
