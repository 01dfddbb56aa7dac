#include "core/log/wal_reader.h"

#include <algorithm>
#include <utility>

#include "core/base/crc32.h"

namespace quorate {

namespace {

// Whether this release can read key and value with that op.
bool has_known_form(const RecordView& record) {
  const std::size_t key = record.key.size(), value = record.value.size();
  const bool is_lsn_or_empty = value == 0 || value == sizeof(std::uint64_t);
  switch (record.op) {
    case Op::generation: return key == 0 && is_lsn_or_empty;
    case Op::cut: return (key == 0 || key == sizeof(std::uint32_t)) && is_lsn_or_empty;
    case Op::chunk: return key == snapshot_format::kId;
    case Op::snapshot: return key == snapshot_format::kId && value == snapshot_format::kNote;
    default: return true;
  }
}

// Returns 0 for a key or value that is empty.
template <class Number>
Number number_in(std::string_view field) {
  return field.size() == sizeof(Number) ? load_le<Number>(as_bytes(field).data()) : 0;
}

}  // namespace

WalReader::WalReader(Wal& wal, CoveredCuts cuts) : wal_(wal), cuts_(cuts), at_(wal.begin()) {
  if (!at_.is_none()) gap_ = ByteCount();  // The head of the file was dropped for a snapshot.
}

ReadStop WalReader::read() {
  for (;;) {
    if (const ReadOutcome outcome = scan(); outcome != ReadOutcome::record) return {outcome, at_};
    if (gap_)
      skip(/*may_lack_head=*/false);
    else if (!replay())
      return {ReadOutcome::broken, at_};
  }
}

ReadOutcome WalReader::scan() {
  if (at_ >= wal_.end()) return ReadOutcome::end_of_file;
  const ByteSpan bytes = wal_.mirror_.from(at_);
  next_ = scan_record(bytes);
  if (next_.status != RecordStatus::whole)
    return is_unknown_record(bytes) ? ReadOutcome::unknown_record : ReadOutcome::broken;
  if (is_data(next_.record.op)) return ReadOutcome::record;
  // Any other record names its own offset, unless the disk has misplaced it.
  if (next_.record.client.value() != at_.value()) return ReadOutcome::broken;
  return has_known_form(next_.record) ? ReadOutcome::record : ReadOutcome::unknown_record;
}

bool WalReader::replay() {
  const RecordView& record = next_.record;
  switch (record.op) {
    case Op::snapshot:
      if (is_new()) return replay_snapshot(/*may_lack_head=*/true);
      break;
    case Op::chunk: replay_chunk(); break;
    case Op::cut:
      if (!ignores_cut() && !replay_cut()) return false;
      break;
    case Op::generation:
      if (record.lsn != wal_.last_lsn()) return false;
      wal_.live_in(record.generation, NodeId(static_cast<std::uint32_t>(record.sequence)));
      break;
    default:
      if (record.lsn != wal_.last_lsn().next() || record.generation < wal_.last_generation())
        return false;
      wal_.index_.add({at_, record.generation, static_cast<std::uint32_t>(next_.size)});
      wal_.live_in(record.generation, NodeId());
  }
  advance();
  return true;
}

void WalReader::skip(bool may_lack_head) {
  if (next_.record.op == Op::snapshot && is_new() && replay_snapshot(may_lack_head)) return;
  if (next_.record.op == Op::chunk) replay_chunk();
  advance();
}

bool WalReader::replay_cut() {
  const RecordView& cut = next_.record;
  // Whoever cut below an earlier snapshot could not read it: a power loss has since brought back a
  // dropped head. Only a log that begins at LSN 1 can do without that snapshot.
  const bool is_below_snapshot = is_new() && cut.lsn < wal_.snapshot().lsn;
  if (is_below_snapshot && !wal_.base().is_none()) return false;
  if (cut.lsn > wal_.last_lsn() || cut.lsn < wal_.base() ||
      wal_.generation_at(cut.lsn).value() != cut.sequence)
    return false;
  if (is_below_snapshot) wal_.snapshot_ = {};
  wal_.index_.cut(cut.lsn);
  wal_.live_in(cut.generation, NodeId(number_in<std::uint32_t>(cut.key)));
  restore_until_ = Lsn(number_in<std::uint64_t>(cut.value));
  return true;
}

// A chunk that does not continue the partial snapshot is what is left of an abandoned one.
void WalReader::replay_chunk() {
  const RecordView& chunk = next_.record;
  const std::optional<SnapshotId> id = snapshot_format::read_id(chunk.lsn, chunk.key);
  if (!is_new() || !id || chunk.value.empty()) return;
  StoredSnapshot& partial = wal_.partial_;
  if (chunk.sequence == 0) partial = {*id, {}, 0, {}};
  if (partial.id != *id || partial.held != chunk.sequence ||
      chunk.value.size() > id->size - partial.held)
    return;
  partial.chunks.push_back({at_, chunk.sequence});
  partial.held += chunk.value.size();
}

// The log begins again with this snapshot, and continues with the records that it keeps.
bool WalReader::replay_snapshot(bool may_lack_head) {
  const auto id = snapshot_format::read_id(next_.record.lsn, next_.record.key);
  const auto note = snapshot_format::read_note(next_.record.value);
  if (!id || !note || wal_.partial_.id != *id || !wal_.partial_.is_whole()) return false;
  if (note->starts_at > note->follows_at || note->follows_at > at_ || note->base > id->lsn)
    return false;
  // Its head is the covered records that it keeps. If those were dropped, a newer snapshot follows,
  // or else they had a break, and the file now begins where the mark has this snapshot.
  const ByteCount begin = wal_.begin();
  const bool lacks_head = note->starts_at < begin;
  const bool needs_no_head = begin == wal_.found_mark_.covered_below && note->follows_at >= begin;
  if (lacks_head && !needs_no_head && !may_lack_head) return false;
  std::uint32_t crc = 0;
  for (const StoredSnapshot::Chunk& chunk : wal_.partial_.chunks)
    crc = crc32(wal_.bytes_of(chunk), crc);
  if (crc != id->crc) return false;

  wal_.snapshot_ = std::exchange(wal_.partial_, {});
  wal_.snapshot_.note_end = at_ + ByteCount(next_.size);
  wal_.note_ = *note;
  wal_.note_.starts_at = std::max(note->starts_at, begin);
  wal_.generation_ = next_.record.generation;
  wal_.voted_for_ = note->vote;
  restore_until_ = note->restore_until;
  if (lacks_head) {
    wal_.begin_behind(id->lsn, id->generation);
    wal_.last_break_ = wal_.last_break_.value_or(begin);
    at_ = std::max(note->follows_at, begin);
  } else {
    wal_.begin_behind(note->base, note->base_generation);
    at_ = note->starts_at;
  }
  gap_ = note->follows_at < begin ? std::optional(ByteCount()) : std::nullopt;
  return true;
}

}  // namespace quorate
