// The log that one node's file really holds.
//
// It reads the bytes that reach each node's file, by the published format alone, and never asks the
// code under test what it believes. Per node it keeps the log that these bytes amount to, what of
// it is durable, and up to where it is sound. A record is told by its chain: a number made of its
// content and of the chain before it, so two nodes whose chains agree at an LSN agree in all before
// it. Every append costs the same, however long the log is; only a crash makes it look at the whole
// file.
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
  void cut_file(ByteCount size);
  // What is before that place can't be read.
  void dropped(ByteCount before) { dropped_ = before; }
  ByteCount dropped() const { return dropped_; }
  void durable(ByteCount up_to);
  void crashed(ByteSpan file, ByteCount durable);
  // The file was changed behind the node's back.
  void damaged(ByteSpan file);
  // Whether damage has taken the last records of the file, or hides_late_vote(), since the last
  // tail_recovered().
  bool has_lost_tail() const { return lost_up_to_.has_value(); }
  void tail_recovered() {
    lost_up_to_.reset();
    hidden_up_to_ = Lsn();
  }
  // Whether damage has ever hidden or falsified the length of a record. The node then has to search
  // for the next one, and may find one in a client's value.
  bool has_lost_framing() const { return has_lost_framing_; }
  // Where the last record ends that is neither damaged nor dropped, nor lies behind the hole of a
  // power loss.
  ByteCount intact_end() const;
  bool ends_with_damage() const { return !entries_.empty() && entries_.back().is_damaged; }
  // Whether a damaged vote is more than one generation ahead of all intact records.
  bool hides_late_vote() const;
  // Whether a damaged record begins there, or bytes that belong to no record and precede one. With
  // has_lost_framing(), any byte of a damaged record counts.
  bool is_damaged_at(ByteCount offset) const;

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
  Lsn durable_lsn() const { return durable_lsn_; }
  // The same; or, while an installed snapshot is not durable, that of the log before it, which is
  // what a crash would leave.
  Lsn left_by_crash() const { return std::max(durable_lsn_, replaced_lsn_); }
  ByteCount durable_bytes() const { return durable_bytes_; }
  ByteCount whole_end() const { return entries_.empty() ? ByteCount() : entries_.back().end(); }
  // Where the nth record from the end of the file lies; nowhere, if it is damaged or gone.
  std::pair<ByteCount, ByteCount> place_from_end(std::size_t nth) const {
    if (nth >= entries_.size()) return {};
    const Entry& entry = entries_[entries_.size() - 1 - nth];
    if (is_lost(entry)) return {};
    return {entry.begin, entry.end()};
  }
  Generation generation() const { return generation_; }
  // Would it live in that after a crash, too? Its vote there may be younger.
  bool generation_is_durable() const { return generation_end_ <= durable_bytes_; }
  // Holds that record, durably; or held it before its disk was damaged at rest, and is to get it
  // back.
  bool holds(Lsn lsn, std::uint64_t chain) const {
    if (lsn <= durable_lsn_ && (lsn < base() || record(lsn).chain == chain)) return true;
    return (is_broken() && lsn <= restore_until_) || lsn <= lost_up_to_ || lsn <= hidden_up_to_;
  }
  // Records were damaged at rest, and the log is not durable again up to where it was.
  bool is_broken() const { return broken_ || !restore_until_.is_none(); }
  bool bytes_are_malformed() const { return malformed_; }

 private:
  struct Entry {  // everything in the file, in its order
    DiskRecord record;
    Lsn restore_until;
    ByteCount begin;
    std::uint32_t content = 0;  // its CRC, as computed anew
    Op op = Op::set;
    bool is_damaged = false;
    bool is_revived = false;  // see revive_remains()
    ByteCount end() const { return record.end; }
  };

  // A snapshot's note in the file.
  struct Note {
    std::uint32_t index = 0;            // of its entry ...
    std::vector<std::uint32_t> chunks;  // ... and those of its chunks
    SnapshotId id;
    DiskRecord base;    // the last record that went with it ...
    DiskRecord last;    // ... and that it stands for
    Lsn log_last;       // the log's when it was written ...
    Lsn restore_until;  // ... and up to where it was to be given back
    ByteCount starts_at;
    ByteCount follows_at;
  };

  // What followed the first entry that the last power loss has taken. Pages reach the disk in any
  // order, so some of it may still be in the file.
  struct Remains {
    std::vector<Entry> entries;
    std::vector<Note> notes;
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
  bool is_lost(const Entry& entry) const { return entry.is_damaged || entry.begin < dropped_; }
  void take(std::uint32_t index);
  void drop_last();
  void lose_last();
  void revive_remains(ByteSpan file);
  void forget_chunks(std::uint64_t from);
  void read_partial(ByteSpan file);
  void replace_lost_chunks(ByteSpan file);  // read_partial() must follow
  void read_chunks(ByteSpan file, std::uint32_t first, std::size_t end);  // of these entries
  void read_chunk(std::uint32_t index);
  void read_note(std::uint32_t index);
  bool is_usable(const Note& note) const;
  const Note& in_force() const { return notes_[in_force_ - 1]; }
  // Begins with the newest snapshot that can be read. Returns the entry of its note; 0: there is
  // none.
  std::uint32_t begin_with_snapshot();
  // Something is broken that the snapshot in force stands for: the log begins behind that. Returns
  // the first entry that follows it.
  std::uint32_t begin_behind_snapshot();
  bool keeps_ours(const DiskRecord& cut) const;
  bool cuts_below_snapshot(std::uint32_t index) const;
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
  Remains remains_;
  ByteCount size_;
  ByteCount durable_bytes_;
  ByteCount dropped_;
  Lsn durable_lsn_;
  Lsn replaced_lsn_;  // of the log before an installed snapshot, until that is durable
  Generation generation_;
  ByteCount generation_end_;  // of the first record that says it
  Lsn restore_until_;
  std::optional<Lsn> lost_up_to_;       // how far the log reached with its lost tail
  std::vector<DiskRecord> lost_votes_;  // in all lost tails
  // How far the log reached when damage hid the sizes of records, until it is durable that far
  // again. The node can't count those records, so its repair may name a lower LSN.
  Lsn hidden_up_to_;
  bool broken_ = false;
  bool malformed_ = false;
  bool has_lost_framing_ = false;
};

}  // namespace quorate::sim
