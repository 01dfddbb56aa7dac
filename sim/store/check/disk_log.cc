#include "sim/store/check/disk_log.h"

#include <algorithm>
#include <utility>

#include "core/base/crc32.h"
#include "core/log/record_codec.h"

namespace quorate::sim {

using namespace record_format;
using snapshot_format::kId;
using snapshot_format::read_id;

std::uint64_t DiskLog::chained(std::uint64_t before, std::uint64_t content) {
  std::uint64_t x = (before ^ content) * 0x9E3779B97F4A7C15u;
  x ^= x >> 32;
  return x * 0xBF58476D1CE4E5B9u;
}

void DiskLog::clear() {
  forget_chunks(0);
  entries_.clear();
  log_.clear();
  base_ = {};
  notes_.clear();
  in_force_ = 0;
  partial_ = {};
  size_ = durable_bytes_ = dropped_ = once_dropped_ = ByteCount();
  durable_lsn_ = replaced_lsn_ = Lsn();
  generation_ = promised_ = Generation();
  generation_end_ = ByteCount();
  malformed_ = false;
  lost_up_to_.reset();
  lost_votes_.clear();
}

const DiskLog::Added* DiskLog::append_first(ByteSpan& bytes) {
  const Byte* at = bytes.data();
  const std::size_t size =
      bytes.size() < kFixed ? 0 : std::size_t{load_le<std::uint32_t>(at + kLength)} + kPrefix;
  if (size < kFixed || size > bytes.size()) {
    malformed_ = true;
    bytes = {};
    return nullptr;
  }
  added_.bytes = bytes.first(size);
  bytes = bytes.subspan(size);
  const std::uint32_t content = crc32(added_.bytes.subspan(kLength));
  const auto index = static_cast<std::uint32_t>(entries_.size());
  Entry& entry = entries_.emplace_back();
  entry.record.lsn = Lsn(load_le<std::uint64_t>(at + kLsn));
  entry.record.generation = Generation(load_le<std::uint64_t>(at + kGeneration));
  entry.record.sequence = load_le<std::uint64_t>(at + kSequence);
  entry.content = content;
  entry.op = static_cast<Op>(at[kOp]);
  entry.begin = size_;
  size_ = entry.record.end = size_ + ByteCount(size);
  added_.op = entry.op;
  added_.sound = content == load_le<std::uint32_t>(at + kCrc);
  added_.record = &entry.record;
  if (is_data(entry.op))
    join(index, entry);
  else
    append_other(index);
  return &added_;
}

// What no log is made of, or does not join it.
void DiskLog::append_other(std::uint32_t index) {
  Entry& entry = entries_[index];
  const Lsn first_taken = entry.record.lsn.next();
  added_.cut_last = last();
  added_.first_taken = entry.op == Op::cut && first_taken <= last() ? record(first_taken).chain : 0;
  if (entry.op == Op::snapshot) return read_note(index);
  take(index);
  if (entry.op == Op::chunk) read_chunk(index);
}

// Lets one entry of the file take its effect on the log.
void DiskLog::take(std::uint32_t index) {
  Entry& entry = entries_[index];
  if (is_data(entry.op)) return join(index, entry);
  live_in(entry.record);
  if (entry.op > kLastOp || entry.op < Op::set) malformed_ = true;
  if (entry.op != Op::cut) return;
  const Lsn keep = entry.record.lsn;
  if (keep > last() || keep < base() || record(keep).generation.value() != entry.record.sequence) {
    malformed_ = true;
    return;
  }
  log_.resize(keep.value() - base().value());
  durable_lsn_ = std::min(durable_lsn_, last());
}

// Begins with the newest snapshot, and takes the entries that it keeps.
void DiskLog::rebuild() {
  log_.clear();
  malformed_ = false;
  durable_lsn_ = replaced_lsn_ = Lsn();
  generation_ = promised_;
  generation_end_ = ByteCount();
  base_ = {};
  in_force_ = notes_.size();
  while (in_force_ != 0 && in_force().is_void) --in_force_;
  if (in_force_ != 0) {
    base_ = in_force().base;
    base_.end = entries_[in_force().index].end();
  }
  for (std::uint32_t index = 0; index < entries_.size(); ++index)
    if (in_force_ == 0 || entries_[index].begin >= in_force().starts_at) take(index);
  advance_durable();
}

void DiskLog::advance_durable() {
  if (durable_lsn_ < base()) {
    if (base_.end > durable_bytes_) return;
    durable_lsn_ = base();
    replaced_lsn_ = Lsn();
  }
  std::size_t held = durable_lsn_.value() - base().value();  // of the log behind the base
  while (held < log_.size() && entries_[log_[held]].end() <= durable_bytes_) ++held;
  durable_lsn_ = Lsn(base().value() + held);
}

void DiskLog::durable(ByteCount up_to) {
  durable_bytes_ = std::max(durable_bytes_, std::min(up_to, size_));
  advance_durable();
}

// Drops the entries that the file no longer has whole.
void DiskLog::shorten(ByteSpan file) {
  size_ = ByteCount(file.size());
  for (; whole_end() > size_; entries_.pop_back()) {
    const Entry& entry = entries_.back();
    if (entry.end() > durable_bytes_) continue;  // A power loss could have taken it, too.
    lost_up_to_ = std::max(lost_up_to_.value_or(Lsn()), last());
    if (entry.op == Op::generation) lost_votes_.push_back(entry.record);
  }
  std::erase_if(notes_, [this](const Note& note) { return note.index >= entries_.size(); });
  dropped_ = std::min(dropped_, size_);
  once_dropped_ = std::min(once_dropped_, size_);
  durable_bytes_ = std::min(durable_bytes_, size_);
  rebuild();
  read_partial(file);
}

void DiskLog::changed(ByteSpan file, Generation promised) {
  promised_ = promised;
  for (Entry& entry : entries_)
    entry.is_damaged = entry.end().value() > file.size() || !sound(file, entry);
  shorten(file);
}

void DiskLog::recovered(ByteSpan file) {
  const auto is_damaged = [this](std::uint32_t index) { return entries_[index].is_damaged; };
  for (Note& note : notes_) {
    for (std::uint32_t& chunk : note.chunks)
      if (is_damaged(chunk)) chunk = intact_copy_of(chunk);
    note.is_void = is_damaged(note.index) || std::ranges::any_of(note.chunks, is_damaged);
  }
  shorten(file);
}

ByteCount DiskLog::first_break(ByteCount start) const {
  const auto broken = std::ranges::find_if(
      entries_, [start](const Entry& entry) { return entry.is_damaged && entry.begin >= start; });
  return broken == entries_.end() ? whole_end() : broken->begin;
}

bool DiskLog::has_snapshot_within(ByteCount begin, ByteCount end) const {
  return std::ranges::any_of(notes_, [&](const Note& note) {
    return !note.chunks.empty() && entries_[note.index].end() <= end &&
           std::min(note.starts_at, entries_[note.chunks.front()].begin) >= begin;
  });
}

bool DiskLog::has_intact_snapshot_at(ByteCount offset) const {
  return offset >= dropped_ && std::ranges::any_of(notes_, [&](const Note& note) {
           return !note.chunks.empty() && covered_below(note) == offset &&
                  entries_[note.index].end() <= first_break(offset);
         });
}

Lsn DiskLog::first_broken_record() const {
  for (const std::uint32_t index : log_)
    if (entries_[index].is_damaged && entries_[index].record.lsn > snapshot())
      return entries_[index].record.lsn;
  return {};
}

bool DiskLog::sound(ByteSpan file, const Entry& entry) {
  const ByteSpan bytes = file.subspan(entry.begin.value(), (entry.end() - entry.begin).value());
  return load_le<std::uint32_t>(bytes.data() + kCrc) == crc32(bytes.subspan(kLength));
}

bool DiskLog::has_vote(Generation generation, NodeId candidate) const {
  const auto is_it = [&](const DiskRecord& note) {
    return note.generation == generation && note.sequence == candidate.value();
  };
  if (std::ranges::any_of(lost_votes_, is_it)) return true;
  return std::any_of(entries_.rbegin(), entries_.rend(), [&](const Entry& entry) {
    return entry.op == Op::generation && is_it(entry.record) && entry.end() <= durable_bytes_;
  });
}

// ---- snapshots

// Those whose bytes begin there, or behind there, in the snapshot.
void DiskLog::forget_chunks(std::uint64_t from) {
  while (!partial_chunks_.empty() && entries_[partial_chunks_.back()].record.sequence >= from) {
    partial_bytes_.resize(entries_[partial_chunks_.back()].record.sequence);
    partial_chunks_.pop_back();
  }
  if (partial_chunks_.empty()) partial_bytes_.clear();
}

std::uint32_t DiskLog::intact_copy_of(std::uint32_t chunk) const {
  const Entry& broken = entries_[chunk];
  for (std::uint32_t index = chunk; index-- > 0 && entries_[index].op != Op::snapshot;) {
    const Entry& entry = entries_[index];
    if (entry.op == Op::chunk && !entry.is_damaged && entry.record.lsn == broken.record.lsn &&
        entry.record.sequence == broken.record.sequence &&
        entry.end() - entry.begin == broken.end() - broken.begin)
      return index;
  }
  return chunk;
}

// The chunks that are left behind the newest note that is: whoever reads the file goes on with
// them.
void DiskLog::read_partial(ByteSpan file) {
  partial_ = {};
  partial_chunks_.clear();
  partial_bytes_.clear();
  for (std::uint32_t index = in_force_ == 0 ? 0 : in_force().index; index < entries_.size();
       ++index) {
    const Entry& entry = entries_[index];
    if (entry.op != Op::chunk || entry.is_damaged) continue;
    const ByteSpan bytes = file.subspan(entry.begin.value(), (entry.end() - entry.begin).value());
    const auto id = read_id(entry.record.lsn, as_text(bytes.subspan(record_format::kKey, kId)));
    if (entry.record.sequence == 0) {
      partial_ = id.value_or(SnapshotId());
      partial_chunks_.clear();
      partial_bytes_.clear();
    }
    if (!id || partial_ != *id || partial_bytes_.size() != entry.record.sequence) continue;
    partial_chunks_.push_back(index);
    append_bytes(partial_bytes_, bytes.subspan(record_format::kFixed + kId));
  }
}

void DiskLog::installed(std::uint64_t chain) {
  Note& note = notes_[in_force_ - 1];
  base_.chain = note.base.chain = chain;
  for (const std::uint32_t index : log_) {
    DiskRecord& record = entries_[index].record;
    chain = record.chain = chained(chain, entries_[index].content);
  }
}

void DiskLog::read_chunk(std::uint32_t index) {
  const DiskRecord& record = entries_[index].record;
  const std::optional<SnapshotId> id = read_id(record.lsn, added_.key());
  if (!id || !added_.sound) {
    malformed_ = true;
    return;
  }
  if (record.sequence == 0) partial_ = *id;
  forget_chunks(record.sequence);  // some were damaged, and came again
  if (partial_ != *id || partial_bytes_.size() != record.sequence) malformed_ = true;
  partial_chunks_.push_back(index);
  append_bytes(partial_bytes_, as_bytes(added_.value()));
}

void DiskLog::read_note(std::uint32_t index) {
  Added& added = added_;
  added.snapshot = {};
  added.installs = false;
  added.is_whole = true;
  Entry& entry = entries_[index];
  const std::optional<SnapshotId> id = read_id(entry.record.lsn, added.key());
  const auto note = snapshot_format::read_note(added.value());
  if (!id || !note) {
    malformed_ = true;
    return;
  }
  added.snapshot = *id;
  added.is_whole =
      partial_ == *id && partial_bytes_.size() == id->size && crc32(partial_bytes_) == id->crc;
  const bool is_here =
      id->lsn >= base() && id->lsn <= last() && record(id->lsn).generation == id->generation;
  added.installs = note->starts_at == entry.begin && !(is_here && id->lsn == last());
  Note& noted = notes_.emplace_back();
  in_force_ = notes_.size();
  noted.index = index;
  noted.chunks = std::move(partial_chunks_);
  noted.id = *id;
  noted.starts_at = note->starts_at;
  noted.follows_at = note->follows_at;
  partial_chunks_.clear();
  partial_bytes_.clear();
  partial_ = {};
  if (!added.installs) {
    if (note->base < base() || note->base > id->lsn || !is_here) malformed_ = true;
    noted.base = malformed_ ? base_ : record(note->base);
    return;
  }
  const Lsn next = id->lsn.next();
  if (is_here && next <= last()) added.first_taken = record(next).chain;
  if (is_here) noted.base.chain = record(id->lsn).chain;
  noted.base.lsn = id->lsn;
  noted.base.generation = id->generation;
  noted.base.end = entry.record.end;
  base_ = noted.base;
  log_.clear();
  replaced_lsn_ = std::max(replaced_lsn_, durable_lsn_);
  durable_lsn_ = Lsn();
}

const DiskLog::Note* DiskLog::newest_note(ByteCount end) const {
  for (std::size_t n = in_force_; n > 0; --n) {
    const Note& note = notes_[n - 1];
    if (entries_[note.index].end() <= end && !note.chunks.empty() && !note.is_void) return &note;
  }
  return nullptr;
}

ByteCount DiskLog::needed_from() const {
  const Note* const note = newest_note(durable_bytes_);
  return note == nullptr ? ByteCount() : std::min(note->starts_at, covered_below(*note));
}

ByteCount DiskLog::covered_below(ByteCount end) const {
  const Note* const note = newest_note(end);
  return note == nullptr ? ByteCount() : covered_below(*note);
}

ByteCount DiskLog::expendable_below() const {
  const ByteCount covered = covered_below(durable_bytes_);
  return first_break({}) < covered ? covered : std::clamp(once_dropped_, needed_from(), covered);
}

}  // namespace quorate::sim
