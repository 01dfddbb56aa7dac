#include "core/log/wal.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/crc32.h"
#include "core/log/log_walk.h"

namespace quorate {

using namespace snapshot_format;

namespace {

// Whether this release can read key and value with that op.
bool has_known_form(const RecordView& record) {
  const std::size_t key = record.key.size(), value = record.value.size();
  const bool is_lsn_or_empty = value == 0 || value == sizeof(std::uint64_t);
  switch (record.op) {
    case Op::generation: return key == 0 && is_lsn_or_empty;
    case Op::cut: return (key == 0 || key == sizeof(std::uint32_t)) && is_lsn_or_empty;
    case Op::chunk: return key == kId;
    case Op::snapshot: return key == kId && value == kNote;
    default: return true;
  }
}

Lsn lsn_in(std::string_view value) {
  if (value.size() != sizeof(std::uint64_t)) return Lsn();
  return Lsn(load_le<std::uint64_t>(as_bytes(value).data()));
}

std::string_view key_of(const SnapshotId& id, Byte (&key)[kId]) {
  encode_key(id, key);
  return as_text(key);
}

}  // namespace

Wal Wal::recover_from(LogMirror file, WalRecovery& found, const SyncMark& mark, CoveredCuts cuts,
                      const LogIndex& index) {
  const ByteCount file_end = file.end();
  found = {.broken_at = file_end, .torn_bytes = {}};
  file.release(std::min(mark.start, file_end));
  Wal wal;
  wal.mirror_ = std::move(file);
  const auto replay_from = [&](ByteCount begin) {
    Wal fresh;
    fresh.begin_ = begin;
    fresh.mirror_ = std::move(wal.mirror_);
    fresh.index_ = index;
    fresh.found_mark_ = mark;
    wal = std::move(fresh);
    return wal.replay_file(cuts, found);
  };
  Reading reading = replay_from(wal.mirror_.begin());
  // The break may lie in records that the snapshot covers, and which the log can do without.
  if (const ByteCount covered = mark.covered_below;
      !found.unknown_at && std::max(wal.begin_, reading.end()) < covered && covered < file_end) {
    found.broken_at = file_end;
    reading = replay_from(covered);
    if (found.unknown_at || (!wal.snapshot().is_none() && reading.end() >= wal.snapshot_end()))
      wal.mirror_.release(covered);
    else
      reading = replay_from(wal.mirror_.begin());
  }
  // A pass that has read beyond the log's end has seen too much, so it is repeated without that.
  for (;; reading = replay_from(wal.mirror_.begin())) {
    if (found.unknown_at) return wal;
    const ByteCount end = reading.end();
    if (end < wal.begin_)
      wal.mirror_.clear();
    else
      wal.mirror_.truncate(end);
    if (!reading.gap && end >= wal.snapshot_end()) break;
  }
  wal.found_mark_.search_below = std::min(mark.search_below, wal.end());
  wal.found_mark_.start = ByteCount();
  // A running node must not skip a break, since it may be using those records.
  wal.found_mark_.covered_below = std::min(mark.covered_below, wal.begin_);
  wal.live_in(mark.generation, mark.vote);
  wal.plain_from_ = wal.end();
  found.torn_bytes = file_end - wal.end();
  found.is_corrupt = wal.end() < mark.offset;
  found.loss = mark.loss;
  const bool stands_in = mark.generation.is_none();
  if (found.is_corrupt || (stands_in && reading.restore_until > wal.last_lsn()))
    found.loss = {TailLoss::certain, mark.loss.promises || stands_in};
  return wal;
}

Wal::Reading Wal::replay_file(CoveredCuts cuts, WalRecovery& found) {
  Reading reading{begin_};
  // A head is dropped only for a snapshot, without which no record means anything.
  if (!begin_.is_none()) reading.gap = ByteCount();
  ByteCount broken_at = end();
  while (reading.at < end()) {
    const ByteSpan bytes = mirror_.from(reading.at);
    const RecordScan scan = scan_record(bytes);
    const bool is_whole = scan.status == RecordStatus::whole;
    const bool is_in_place = scan.record.client.value() == reading.at.value();
    if (is_whole ? is_in_place && !has_known_form(scan.record) : is_unknown_record(bytes)) {
      // In a gap it may lie in a client's value, and counts only if the log does not continue.
      found.unknown_at = found.unknown_at.value_or(reading.at);
      if (!reading.gap) break;
    } else if (is_whole && (is_data(scan.record.op) || is_in_place) &&
               replay(scan.record, scan.size, cuts, reading)) {
      if (reading.gap) continue;
      broken_at = end();
      found.unknown_at.reset();
      continue;
    }
    broken_at = std::min(broken_at, reading.at);
    if (!pass_break(reading)) break;
  }
  if (broken_at < end()) found.broken_at = std::min(found.broken_at, broken_at);
  return reading;
}

bool Wal::replay(const RecordView& record, std::size_t size, CoveredCuts cuts, Reading& reading) {
  const ByteCount offset = reading.at, next = offset + ByteCount(size);
  const bool is_new = offset >= snapshot_.note_end;  // else this is the second pass over it
  if (record.op == Op::snapshot) {
    if (is_new && begin_with(record, next, reading)) return true;
    if (is_new && !reading.gap) return false;
  } else if (record.op == Op::chunk) {
    if (is_new) replay_chunk(record, offset);
  } else if (record.op == Op::cut) {
    const bool is_skipped = cuts == CoveredCuts::skip && record.lsn < snapshot().lsn;
    if (!is_skipped && !replay_cut(record, reading) && !reading.gap) return false;
  } else if (!reading.gap) {
    const bool is_note = record.op == Op::generation;
    if (is_note ? record.lsn != last_lsn()
                : record.lsn != last_lsn().next() || record.generation < last_generation())
      return false;
    if (!is_note) index_.add({offset, record.generation, static_cast<std::uint32_t>(size)});
    live_in(record.generation, NodeId(is_note ? static_cast<std::uint32_t>(record.sequence) : 0));
  }
  reading.at = next;
  return true;
}

bool Wal::replay_cut(const RecordView& record, Reading& reading) {
  if (reading.gap && reading.at >= found_mark_.search_below) return false;
  // Whoever cut below an earlier snapshot could not read it: a power loss has since brought back a
  // dropped head. Only a log that begins at LSN 1 can do without that snapshot.
  const bool is_below_snapshot = reading.at >= snapshot_.note_end && record.lsn < snapshot().lsn;
  if (record.lsn > last_lsn() || record.lsn < base() || (is_below_snapshot && !base().is_none()) ||
      generation_at(record.lsn).value() != record.sequence)
    return false;
  if (is_below_snapshot) snapshot_ = {};
  index_.cut(record.lsn);
  const bool has_vote = record.key.size() == sizeof(std::uint32_t);
  live_in(record.generation,
          NodeId(has_vote ? load_le<std::uint32_t>(as_bytes(record.key).data()) : 0));
  reading.restore_until = lsn_in(record.value);
  if (std::exchange(reading.gap, {})) last_break_ = last_break_.value_or(begin_);
  return true;
}

bool Wal::pass_break(Reading& reading) {
  if (reading.at >= found_mark_.search_below) return false;
  last_break_ = std::max(last_break_.value_or(ByteCount()), reading.at);
  if (!reading.gap && reading.at < note_.follows_at && !snapshot().is_none()) {
    index_.begin_behind(snapshot().lsn);  // The snapshot covers the broken records.
    base_generation_ = snapshot().generation;
    reading.at = note_.follows_at;
    return true;
  }
  reading.gap = reading.gap.value_or(reading.at);
  reading.at = next_note(mirror_, reading.at, std::min(found_mark_.search_below, end()));
  return reading.at < found_mark_.search_below;
}

Lsn Wal::last_of_generation(Generation generation, Lsn at_most) const {
  if (at_most <= base() && generation >= base_generation_) return at_most;
  if (generation < base_generation_) return std::min(at_most, base().prev());
  const std::span<const LogIndex::Entry> entries = index_.up_to(at_most);
  const auto above = std::partition_point(
      entries.begin(), entries.end(),
      [generation](const LogIndex::Entry& e) { return e.generation <= generation; });
  return Lsn(base().value() + static_cast<std::uint64_t>(above - entries.begin()));
}

Lsn Wal::run_from(Lsn first, ByteCount at_most) const {
  if (first == last_lsn()) return first;
  Lsn last = first;
  const ByteCount from = begin_of(first);
  const ByteCount limit = from + std::min(at_most, ByteCount(mirror_.from(from).size()));
  while (last < last_lsn()) {
    const LogIndex::Entry& next = index_.at(last.next());
    if (next.offset != end_of(last) || next.offset + ByteCount(next.size) > limit) break;
    last = last.next();
  }
  return last;
}

[[gnu::flatten]] Lsn Wal::append(Generation generation, ClientId client, std::uint64_t sequence,
                                 Op op, std::string_view key, std::string_view value) {
  QUORATE_CHECK(is_data(op), "only data records take an LSN");
  QUORATE_CHECK(generation >= last_generation(), "the generations of a log never fall");
  const Lsn lsn = last_lsn().next();
  const ByteCount offset = end();
  write({generation, lsn, client, sequence, op, key, value});
  live_in(generation, NodeId());
  index_.add({offset, generation, static_cast<std::uint32_t>((end() - offset).value())});
  return lsn;
}

void Wal::write(const RecordView& record) { encode_record(record, mirror_.tail()); }

void Wal::append_shipped(const RecordView& record, ByteSpan encoded) {
  QUORATE_CHECK(record.lsn == last_lsn().next(), "a log has no holes");
  const ByteCount offset = end();
  append_bytes(mirror_.tail(), encoded);
  live_in(record.generation, NodeId());
  index_.add({offset, record.generation, static_cast<std::uint32_t>(encoded.size())});
}

void Wal::enter(Generation generation, NodeId vote) {
  QUORATE_CHECK(generation > generation_, "the generation clock only goes forward");
  before_enter_ = {end() + ByteCount(record_format::kFixed), generation_, voted_for_, plain_from_};
  live_in(generation, vote);
  append_note(Op::generation, last_lsn(), vote.value());
}

void Wal::vote(NodeId candidate) {
  QUORATE_CHECK(voted_for_.is_none(), "one vote a generation");
  voted_for_ = candidate;
  append_note(Op::generation, last_lsn(), candidate.value());
}

void Wal::live_in(Generation generation, NodeId vote) {
  if (generation < generation_) return;
  if (generation > generation_) {
    voted_for_ = NodeId();
    plain_from_ = end();
  }
  generation_ = generation;
  if (!vote.is_none()) voted_for_ = vote;
}

void Wal::cut(Lsn keep) {
  QUORATE_CHECK(keep <= last_lsn() && keep >= snapshot_.id.lsn,
                "a cut keeps what a snapshot stands for, and nothing that is not there");
  append_note(Op::cut, keep, generation_at(keep).value());
  index_.cut(keep);
}

void Wal::append_note(Op op, Lsn lsn, std::uint64_t sequence) {
  write({generation_, lsn, ClientId(end().value()), sequence, op, {}, {}});
  plain_from_ = end();
}

void Wal::forget_unwritten(ByteCount end) {
  QUORATE_CHECK(end <= this->end(), "the file can't be ahead of its mirror");
  mirror_.truncate(end);
  if (end < plain_from_ && plain_from_ == before_enter_.note_end) {
    generation_ = before_enter_.generation;
    voted_for_ = before_enter_.voted_for;
    plain_from_ = std::exchange(before_enter_, {}).plain_from;
  }
  if (end >= plain_from_) {  // as with most: a full disk may refuse one write after the other
    Lsn keep = last_lsn();
    while (keep > base() && begin_of(keep) >= end) keep = keep.prev();
    QUORATE_CHECK(keep == base() || end_of(keep) <= end, "a file ends with a whole record");
    forget_chunks(end);
    return index_.cut(keep);
  }
  WalRecovery found;
  *this = recover_from(std::move(mirror_).join(begin_), found, found_mark_);
  // New damage would take records from a running node that has vouched for them.
  if (found.torn() && mirror_.file() != nullptr) mirror_.file()->fail(found.broken_at);
  QUORATE_CHECK(!found.torn(), "a file ends with a whole record");
}

// ---- recovering snapshots

bool Wal::begin_with(const RecordView& record, ByteCount end, Reading& reading) {
  const std::optional<SnapshotId> id = read_id(record.lsn, record.key);
  const std::optional<Note> note = read_note(record.value);
  if (!id || !note || partial_.id != *id || !partial_.is_whole()) return false;
  if (note->starts_at > note->follows_at || note->follows_at > reading.at || note->base > id->lsn)
    return false;
  // The records that it keeps were dropped: for a newer snapshot, or since one of them is broken.
  const bool lacks_head = note->starts_at < begin_;
  const bool needs_no_head = begin_ == found_mark_.covered_below && note->follows_at >= begin_;
  // Once an older one has done without them, passing over this one would break the log.
  if (lacks_head && !needs_no_head && reading.gap && reading.at >= found_mark_.search_below)
    return false;
  std::uint32_t crc = 0;
  for (const StoredSnapshot::Chunk& chunk : partial_.chunks) crc = crc32(bytes_of(chunk), crc);
  if (crc != id->crc) return false;
  snapshot_ = std::exchange(partial_, {});
  snapshot_.note_end = end;
  note_ = *note;
  note_.starts_at = std::max(note->starts_at, begin_);
  index_.begin_behind(lacks_head ? id->lsn : note->base);
  base_generation_ = lacks_head ? id->generation : note->base_generation;
  generation_ = record.generation;
  voted_for_ = note->vote;
  reading = {lacks_head ? std::max(note->follows_at, begin_) : note->starts_at};
  reading.restore_until = note->restore_until;
  if (note->follows_at < begin_) reading.gap = ByteCount();
  if (lacks_head) last_break_ = last_break_.value_or(begin_);
  return true;
}

void Wal::replay_chunk(const RecordView& record, ByteCount offset) {
  const std::optional<SnapshotId> id = read_id(record.lsn, record.key);
  if (!id || record.value.empty()) return;
  if (record.sequence == 0) partial_ = {*id, {}, 0, {}};
  if (partial_.id != *id || partial_.held != record.sequence ||
      record.value.size() > id->size - partial_.held)
    return;
  partial_.chunks.push_back({offset, record.sequence});
  partial_.held += record.value.size();
}

// ---- reading snapshots

void Wal::read_snapshot(Bytes& to) const {
  to.clear();
  for (const StoredSnapshot::Chunk& chunk : snapshot_.chunks) append_bytes(to, bytes_of(chunk));
}

ByteSpan Wal::bytes_of(const StoredSnapshot::Chunk& chunk) const {
  // Recovery passes over a snapshot twice. If another process drops it from the file in between,
  // the log ends before chunks that the first pass has found.
  if (chunk.offset >= end() && mirror_.file() != nullptr) mirror_.file()->fail(chunk.offset);
  return as_bytes(read_record(mirror_.records(chunk.offset, 1)).value);
}

ByteSpan Wal::bytes_of(const StoredSnapshot& snapshot, std::uint64_t at) const {
  QUORATE_CHECK(at < snapshot.held, "a snapshot ends there");
  const auto chunk =
      std::ranges::upper_bound(snapshot.chunks, at, {}, &StoredSnapshot::Chunk::at) - 1;
  return bytes_of(*chunk).subspan(at - chunk->at);
}

// ---- writing snapshots

void Wal::append_chunk(const SnapshotId& id, std::uint64_t at, ByteSpan bytes) {
  const bool replaces = at == 0 && !partial_.id.is_none();
  if (at == 0) partial_ = {id, {}, 0, {}};
  QUORATE_CHECK(partial_.id == id && at == partial_.held, "a snapshot has no holes");
  QUORATE_CHECK(!bytes.empty() && bytes.size() <= id.size - at, "a chunk lies in its snapshot");
  Byte key[kId];
  const ByteCount offset = end();
  write({generation_, id.lsn, ClientId(offset.value()), at, Op::chunk, key_of(id, key),
         as_text(bytes)});
  partial_.chunks.push_back({offset, at});
  partial_.held += bytes.size();
  if (replaces) plain_from_ = end();
}

void Wal::forget_chunks(ByteCount from) {
  while (!partial_.chunks.empty() && partial_.chunks.back().offset >= from) {
    partial_.held = partial_.chunks.back().at;
    partial_.chunks.pop_back();
  }
  if (partial_.chunks.empty()) partial_ = {};
}

void Wal::append_snapshot_note(const Note& note) {
  QUORATE_CHECK(partial_.is_whole() && !partial_.id.is_none(), "only what is whole counts");
  Byte key[kId];
  Byte value[kNote];
  encode_note(note, value);
  write({generation_, partial_.id.lsn, ClientId(end().value()), 0, Op::snapshot,
         key_of(partial_.id, key), as_text(value)});
  snapshot_ = std::exchange(partial_, {});
  snapshot_.note_end = plain_from_ = end();
  note_ = note;
}

void Wal::finish_snapshot(Lsn base) {
  QUORATE_CHECK(base >= this->base() && base <= partial_.id.lsn && partial_.id.lsn <= last_lsn(),
                "a snapshot of one's own log");
  const auto behind = [this](Lsn lsn) {
    return lsn < last_lsn() ? index_.at(lsn.next()).offset : end();
  };
  append_snapshot_note({behind(base), behind(partial_.id.lsn), base, generation_at(base),
                        last_lsn(), Lsn(), voted_for_});
}

void Wal::install_snapshot(const AfterInstall& after) {
  index_.begin_behind(partial_.id.lsn);
  base_generation_ = after.last_generation;
  voted_for_ = after.vote;
  append_snapshot_note({end(), end(), base(), base_generation_, base(), Lsn(), voted_for_});
}

ByteCount Wal::needed_from() const {
  if (snapshot_.id.is_none()) return begin_;
  // One that is not whole yet was begun behind it.
  return std::min(note_.starts_at, snapshot_.chunks.front().offset);
}

void Wal::drop_head() {
  if (note_.base > base()) {
    index_.drop_up_to(note_.base);
    base_generation_ = note_.base_generation;
  }
  begin_ = needed_from();
}

}  // namespace quorate
