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
  remains_ = {};
  in_force_ = 0;
  partial_ = {};
  size_ = durable_bytes_ = dropped_ = ByteCount();
  durable_lsn_ = replaced_lsn_ = restore_until_ = hidden_up_to_ = Lsn();
  generation_ = Generation();
  generation_end_ = ByteCount();
  broken_ = malformed_ = has_lost_framing_ = false;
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
  if (is_data(entry.op) && !broken_ && !is_lost(entry))
    join(index, entry);
  else
    append_other(index);
  return &added_;
}

// What no log is made of, or does not join it.
void DiskLog::append_other(std::uint32_t index) {
  Entry& entry = entries_[index];
  const std::string_view value = added_.value();
  if (entry.op == Op::cut && value.size() == sizeof(std::uint64_t))
    entry.restore_until = Lsn(load_le<std::uint64_t>(as_bytes(value).data()));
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
  if (is_lost(entry)) {
    broken_ = true;
    restore_until_ = std::max(restore_until_, std::max(entry.record.lsn, last()));
    return;
  }
  live_in(entry.record);
  switch (entry.op) {
    case Op::set:
    case Op::del:
    case Op::cas:
    case Op::incr:
    case Op::append:
    case Op::noop:
      if (!broken_) return join(index, entry);
      restore_until_ = std::max(restore_until_, entry.record.lsn);
      entry.record.chain = last().is_none() ? entry.content : record(last()).chain;  // joins none
      break;
    case Op::generation:
      // A damaged node notes how far its log reached. That stands until a cut follows, even if a
      // power loss brings back a dropped head, and so makes the log before the note whole.
      if (broken_ || entry.record.lsn <= last()) break;
      broken_ = true;
      restore_until_ = std::max(restore_until_, entry.record.lsn);
      break;
    case Op::cut:
      if (!keeps_ours(entry.record) || (cuts_below_snapshot(index) && !base().is_none())) {
        broken_ = true;
        restore_until_ = std::max({restore_until_, last(), entry.record.lsn});
        break;
      }
      if (cuts_below_snapshot(index)) in_force_ = 0;
      log_.resize(entry.record.lsn.value() - base().value());
      broken_ = false;
      durable_lsn_ = std::min(durable_lsn_, last());
      // What a repair has brought back, and the cut keeps, still has to become durable.
      restore_until_ = std::min(restore_until_, last());
      if (restore_until_ <= durable_lsn_) restore_until_ = Lsn();
      restore_until_ = std::max(restore_until_, entry.restore_until);
      break;
    case Op::chunk: break;
    case Op::snapshot:  // one that is usable is a beginning (rebuild)
      broken_ = true;
      restore_until_ = std::max({restore_until_, last(), entry.record.lsn});
      break;
    default: malformed_ = true;
  }
}

// Is what this cut kept the log that we have? Only then it says what is left of it.
bool DiskLog::keeps_ours(const DiskRecord& cut) const {
  if (cut.lsn > last() || cut.lsn < base()) return false;
  const Generation kept = record(cut.lsn).generation;
  return kept.value() == cut.sequence;
}

// Such a cut was written while that snapshot lay in a dropped head.
bool DiskLog::cuts_below_snapshot(std::uint32_t index) const {
  return entries_[index].record.lsn < snapshot() && index > in_force().index;
}

void DiskLog::rebuild() {
  log_.clear();
  broken_ = malformed_ = false;
  restore_until_ = durable_lsn_ = replaced_lsn_ = Lsn();
  generation_ = Generation();
  generation_end_ = ByteCount();
  const std::uint32_t note = begin_with_snapshot();
  ByteCount from = in_force_ == 0 ? ByteCount() : in_force().starts_at;
  for (std::uint32_t index = 0; index < entries_.size(); ++index) {
    const Entry& entry = entries_[index];
    const bool is_snapshots = entry.op == Op::chunk || entry.op == Op::snapshot;
    // One that is damaged is a hole like any other: it may have been installed, and what follows it
    // joins nothing then.
    if (index < note && ((is_snapshots && !is_lost(entry)) || entry.begin < from)) continue;
    if (index != note || in_force_ == 0) {
      take(index);
    } else if (broken_ &&
               (last() < snapshot() || record(snapshot()).generation != in_force().id.generation)) {
      from = in_force().follows_at;
      index = begin_behind_snapshot() - 1;  // once more, from there
    } else if (broken_) {
      restore_until_ = std::max(restore_until_, in_force().log_last);
    }
  }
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
  if (!broken_ && restore_until_ <= durable_lsn_) restore_until_ = Lsn();
  if (hidden_up_to_ <= durable_lsn_) hidden_up_to_ = Lsn();
}

void DiskLog::durable(ByteCount up_to) {
  durable_bytes_ = std::max(durable_bytes_, std::min(up_to, size_));
  advance_durable();
}

void DiskLog::cut_file(ByteCount size) {
  const bool is_loss = is_damaged_at(size);
  // If damage has left only a dropped head, the cut may take votes that have been sent.
  for (const Entry& entry : entries_)
    if (entry.op == Op::generation && entry.begin < dropped_ && entry.end() > size)
      lost_votes_.push_back(entry.record);
  size_ = std::min(size_, size);
  dropped_ = std::min(dropped_, size_);
  durable_bytes_ = std::min(durable_bytes_, size_);
  if (!entries_.empty() && entries_.back().end() > size_) {
    while (!entries_.empty() && entries_.back().end() > size_) is_loss ? lose_last() : drop_last();
    rebuild();
  }
}

ByteCount DiskLog::intact_end() const {
  const auto last = std::find_if(entries_.rbegin(), entries_.rend(), [this](const Entry& entry) {
    return !is_lost(entry) && !entry.is_revived;
  });
  return last == entries_.rend() ? ByteCount() : last->end();
}

bool DiskLog::is_damaged_at(ByteCount offset) const {
  const auto entry = std::ranges::upper_bound(entries_, offset, {}, &Entry::end);
  if (entry == entries_.end()) return false;
  // Damage at the log's end has no entry, but stays in the file if the node finds records after it.
  if (offset < entry->begin) return true;
  return entry->is_damaged && (offset == entry->begin || has_lost_framing_);
}

bool DiskLog::hides_late_vote() const {
  if (!broken_) return false;
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    if (is_data(entry->op)) continue;
    if (!entry->is_damaged) return false;
    const bool is_vote = entry->op == Op::generation && entry->record.sequence != 0;
    if (is_vote && entry->record.generation > generation_.next()) return true;
  }
  return false;
}

void DiskLog::lose_last() {
  lost_up_to_ = std::max({lost_up_to_.value_or(Lsn()), last(), restore_until_});
  if (entries_.back().op == Op::generation) lost_votes_.push_back(entries_.back().record);
  drop_last();
}

// Of the file.
void DiskLog::drop_last() {
  if (!partial_chunks_.empty() && partial_chunks_.back() + std::size_t{1} == entries_.size())
    forget_chunks(entries_.back().record.sequence);
  entries_.pop_back();
  if (!notes_.empty() && notes_.back().index == entries_.size()) notes_.pop_back();
}

void DiskLog::crashed(ByteSpan file, ByteCount durable) {
  // What was not durable may be gone or torn, in any order: the log ends at the first such entry.
  // Damage at rest is no such end, even where it has spread from a durable entry to the next ones.
  const auto is_left = [this, file](const Entry& entry) {
    if (entry.end() <= durable_bytes_) return true;
    if (entry.end().value() > file.size()) return false;
    return entry.is_damaged || sound(file, entry);
  };
  const auto hole = std::ranges::find_if_not(entries_, is_left);
  remains_ = {};
  for (const Note& note : notes_)
    if (note.index > hole - entries_.begin()) remains_.notes.push_back(note);
  remains_.entries.assign(hole, entries_.end());
  for (auto gone = entries_.end() - hole; gone > 0; --gone) drop_last();
  size_ = ByteCount(file.size());
  durable_bytes_ = durable;
  replace_lost_chunks(file);  // Some of a dropped head may be back.
  rebuild();
  read_partial(file);
}

bool DiskLog::sound(ByteSpan file, const Entry& entry) {
  const ByteSpan bytes = file.subspan(entry.begin.value(), (entry.end() - entry.begin).value());
  return load_le<std::uint32_t>(bytes.data() + kCrc) == crc32(bytes.subspan(kLength));
}

// Damage just before the hole of a power loss hides that hole. A node then reads on up to the next
// one, and rightly believes any note that it finds there: the damage is then not at the log's end.
void DiskLog::revive_remains(ByteSpan file) {
  Remains remains = std::exchange(remains_, {});
  if (remains.entries.empty() || remains.entries.front().begin != whole_end()) return;
  const std::size_t entries = entries_.size();
  bool has_note = false;
  for (Entry& entry : remains.entries) {
    entry.is_damaged = entry.end() > size_ || !sound(file, entry);
    if (entry.is_damaged && !ends_with_damage()) break;
    entry.is_revived = true;
    entries_.push_back(entry);
    has_note |= !entry.is_damaged && !is_data(entry.op);
  }
  if (!has_note) entries_.resize(entries);
  for (const Note& note : remains.notes)
    if (note.index < entries_.size()) notes_.push_back(note);
}

void DiskLog::damaged(ByteSpan file) {
  size_ = ByteCount(file.size());
  const ByteCount was_durable = std::exchange(durable_bytes_, std::min(durable_bytes_, size_));
  dropped_ = std::min(dropped_, size_);
  for (Entry& entry : entries_) {
    entry.is_damaged = entry.end() > size_ || !sound(file, entry);
    // Zeros can leave lengths that fit each other, but not the record that was written.
    has_lost_framing_ |=
        entry.is_damaged && entry.begin < size_ &&
        size_of_damaged(file.subspan(entry.begin.value())) != (entry.end() - entry.begin).value();
  }
  // The search may also lead into the remains of a power loss.
  has_lost_framing_ |= ends_with_damage() && whole_end() < size_;
  if (ends_with_damage()) revive_remains(file);
  // Records that were never durable are no lost tail: a power loss could have taken them, too.
  while (ends_with_damage()) whole_end() > was_durable ? drop_last() : lose_last();
  replace_lost_chunks(file);
  rebuild();
  if (has_lost_framing_) hidden_up_to_ = std::max(hidden_up_to_, restore_until_);
  if (hides_late_vote()) lost_up_to_ = lost_up_to_.value_or(Lsn());
  read_partial(file);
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

// The chunks that are left behind the newest note that is: whoever reads the file goes on with
// them.
void DiskLog::read_partial(ByteSpan file) {
  read_chunks(file, in_force_ == 0 ? 0 : in_force().index, entries_.size());
}

// An earlier attempt at the same snapshot may have left a copy of a damaged chunk.
void DiskLog::replace_lost_chunks(ByteSpan file) {
  for (Note& note : notes_) {
    if (is_usable(note) || is_lost(entries_[note.index])) continue;
    read_chunks(file, 0, note.index);
    if (partial_ == note.id && partial_bytes_.size() == note.id.size) note.chunks = partial_chunks_;
  }
}

void DiskLog::read_chunks(ByteSpan file, std::uint32_t first, std::size_t end) {
  partial_ = {};
  partial_chunks_.clear();
  partial_bytes_.clear();
  for (std::uint32_t index = first; index < end; ++index) {
    const Entry& entry = entries_[index];
    if (entry.op != Op::chunk || is_lost(entry)) continue;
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
  base_.chain = note.base.chain = note.last.chain = chain;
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
  const bool is_here = id->lsn >= base() && id->lsn <= last() && !broken_ &&
                       record(id->lsn).generation == id->generation;
  added.installs = note->starts_at == entry.begin && !(is_here && id->lsn == last());
  Note& noted = notes_.emplace_back();
  in_force_ = notes_.size();
  noted.index = index;
  noted.chunks = std::move(partial_chunks_);
  noted.id = *id;
  noted.starts_at = note->starts_at;
  noted.follows_at = note->follows_at;
  noted.log_last = note->last;
  noted.restore_until = note->restore_until;
  partial_chunks_.clear();
  partial_bytes_.clear();
  partial_ = {};
  if (!added.installs) {
    if (note->base < base() || note->base > id->lsn || !is_here) malformed_ = true;
    noted.base = malformed_ ? base_ : record(note->base);
    noted.last = malformed_ ? base_ : record(id->lsn);
    return;
  }
  const Lsn next = id->lsn.next();
  if (is_here && next <= last()) added.first_taken = record(next).chain;
  if (is_here) noted.base.chain = record(id->lsn).chain;
  noted.base.lsn = id->lsn;
  noted.base.generation = id->generation;
  noted.base.end = entry.record.end;
  base_ = noted.last = noted.base;
  log_.clear();
  broken_ = false;
  restore_until_ = note->restore_until;
  replaced_lsn_ = std::max(replaced_lsn_, durable_lsn_);
  durable_lsn_ = Lsn();
}

bool DiskLog::is_usable(const Note& note) const {
  if (note.index >= entries_.size() || is_lost(entries_[note.index])) return false;
  return std::none_of(note.chunks.begin(), note.chunks.end(),
                      [this](std::uint32_t index) { return is_lost(entries_[index]); });
}

std::uint32_t DiskLog::begin_with_snapshot() {
  while (!notes_.empty() && notes_.back().index >= entries_.size()) notes_.pop_back();
  in_force_ = notes_.size();
  while (in_force_ != 0 && !is_usable(in_force())) --in_force_;
  if (in_force_ == 0) {
    base_ = {};
    return 0;
  }
  const Note& note = in_force();
  base_ = note.base;
  base_.end = entries_[note.index].record.end;
  generation_ = entries_[note.index].record.generation;
  generation_end_ = base_.end;
  restore_until_ = note.restore_until;
  return note.index;
}

std::uint32_t DiskLog::begin_behind_snapshot() {
  const Note& note = in_force();
  base_ = note.last;
  base_.end = entries_[note.index].record.end;
  log_.clear();
  restore_until_ = note.restore_until;
  broken_ = note.follows_at < dropped_;
  std::uint32_t index = 0;
  while (entries_[index].begin < note.follows_at) ++index;
  return index;
}

ByteCount DiskLog::needed_from() const {
  for (std::size_t n = in_force_; n > 0; --n) {
    const Note& note = notes_[n - 1];
    if (entries_[note.index].end() <= durable_bytes_ && !note.chunks.empty() && is_usable(note))
      return std::min(note.starts_at, entries_[note.chunks.front()].begin);
  }
  return ByteCount();
}

}  // namespace quorate::sim
