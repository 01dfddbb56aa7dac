#include "core/log/wal.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/log/break_search.h"
#include "core/log/wal_reader.h"

namespace quorate {

using namespace snapshot_format;

namespace {

// What a WalReader has found, beside the records.
struct Reading {
  ByteCount end;
  bool is_too_far;
  Lsn restore_until;
};

std::string_view key_of(const SnapshotId& id, Byte (&key)[kId]) {
  encode_key(id, key);
  return as_text(key);
}

}  // namespace

// ---- recovery

Wal Wal::recover_from(LogMirror file, WalRecovery& found, const SyncMark& mark, CoveredCuts cuts,
                      const LogIndex& index) {
  const ByteCount file_end = file.end();
  found = {.broken_at = file_end, .torn_bytes = {}};
  file.release(std::min(mark.start, file_end));
  Wal wal;
  wal.mirror_ = std::move(file);
  const auto read_from = [&](ByteCount begin) {
    wal = Wal(std::move(wal.mirror_), begin, index, mark);
    WalReader reader(wal, cuts);
    BreakSearch search(reader, mark.search_below);
    const ReadStop stop = begin < mark.search_below ? search.read() : reader.read();
    found.covered_break = search.covered_break();
    if (stop.outcome == ReadOutcome::unknown_record) found.unknown_at = stop.at;
    if (stop.outcome == ReadOutcome::broken) found.broken_at = std::min(found.broken_at, stop.at);
    return Reading{reader.log_end(), reader.has_read_too_far(), reader.restore_until()};
  };

  // 1. Read up to the first break.
  Reading reading = read_from(wal.mirror_.begin());
  const ByteCount first_break = wal.begin_ > mark.start ? mark.start : found.broken_at;

  // 2. If the mark's snapshot covers that break, read from the snapshot instead. It may be broken
  // as well, and then the first reading stands.
  if (const ByteCount covered = mark.covered_below;
      !found.unknown_at && std::max(wal.begin_, reading.end) < covered && covered < file_end) {
    found.broken_at = file_end;
    reading = read_from(covered);
    if (found.unknown_at || (!wal.snapshot().is_none() && reading.end >= wal.snapshot_end()))
      wal.mirror_.release(covered);
    else
      reading = read_from(wal.mirror_.begin());
  }

  // 3. Drop what follows the log's end, and whatever the reader has taken from there.
  while (!found.unknown_at) {
    if (reading.end < wal.begin_)
      wal.mirror_.clear();
    else
      wal.mirror_.truncate(reading.end);
    if (!reading.is_too_far) break;
    reading = read_from(wal.mirror_.begin());
  }
  if (found.unknown_at) return wal;
  if (first_break < mark.covered_below && wal.begin_ == mark.covered_below)
    found.covered_break = first_break;

  // 4. Take the promises from the mark, which also tells a torn tail from a loss.
  wal.live_in(mark.generation, mark.vote);
  wal.plain_from_ = wal.end();
  found.torn_bytes = file_end - wal.end();
  found.is_corrupt = wal.end() < mark.offset;
  found.loss = mark.loss;
  const bool stands_in = mark.generation.is_none();
  if (found.is_corrupt || (stands_in && reading.restore_until > wal.last_lsn()))
    found.loss = {TailLoss::certain, mark.loss.promises || stands_in};
  // When a running node reads its file again, it may be using any record, and must skip none.
  wal.found_mark_.start = ByteCount();
  wal.found_mark_.search_below = std::min(mark.search_below, wal.end());
  wal.found_mark_.covered_below = std::min(mark.covered_below, wal.begin_);
  return wal;
}

void Wal::begin_behind(Lsn base, Generation generation) {
  index_.begin_behind(base);
  base_generation_ = generation;
}

// ---- records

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
  begin_behind(partial_.id.lsn, after.last_generation);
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
