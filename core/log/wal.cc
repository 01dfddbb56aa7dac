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

// Whether key and value are what this release writes with that op.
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

bool is_zeros(ByteSpan bytes) {
  return std::ranges::all_of(bytes, [](Byte byte) { return byte == 0; });
}

// Is the record sound but for the first `lost` bytes of its CRC, 1 to 3?
bool is_sound_after(ByteSpan tail, std::size_t lost) {
  using namespace record_format;
  const RecordScan scan = scan_record(tail, CrcCheck::no);
  if (scan.status != RecordStatus::whole) return false;
  const std::uint32_t crc = crc32(tail.subspan(kLength, scan.size - kLength));
  return (crc ^ load_le<std::uint32_t>(tail.data() + kCrc)) >> (8 * lost) == 0;
}

// Does the unsound record at `offset`, with which `tail` begins, touch a sector that the disk never
// got? That reads as zeros: all of it, or from where the file ended when it was written last. The
// record is taken to have at most `longest` bytes, whatever its lengths say.
bool lacks_sector(ByteSpan tail, ByteCount offset, std::size_t longest) {
  using namespace record_format;
  constexpr std::size_t kSector = 512;
  const std::size_t first = kSector - offset.value() % kSector;
  if (tail.size() < std::max(first, kFixed)) return false;
  // A CRC may begin with zeros by chance.
  if (is_zeros(tail.first(first)) && (first >= kLength || is_sound_after(tail, first))) return true;
  // Where the record's size is lost, the sector holds one of its three lengths.
  const std::size_t guess = kFixed + load_le<std::uint16_t>(tail.data() + kKeyLength);
  const std::size_t size = std::min(size_of_damaged(tail).value_or(guess), longest);
  for (std::size_t at = first; at < size && at + kSector <= tail.size(); at += kSector)
    if (is_zeros(tail.subspan(at, kSector))) return true;
  return false;
}

struct DamagedRecords {
  std::uint64_t all = 0;
  std::uint64_t notes = 0;  // those that may be a generation's note, with or without an LSN
};

// As far as their sizes can be told.
DamagedRecords count_damaged(ByteSpan bytes) {
  using record_format::kFixed;
  DamagedRecords count;
  while (const std::optional<std::size_t> size = size_of_damaged(bytes)) {
    ++count.all;
    if (*size == kFixed || *size == kFixed + sizeof(std::uint64_t)) ++count.notes;
    bytes = bytes.subspan(std::min(*size, bytes.size()));
  }
  return count;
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

Wal Wal::recover_from(LogMirror file, WalRecovery& found, ByteCount known_durable, CoveredCuts cuts,
                      bool skips_damaged, LogIndex index) {
  found = {};
  const ByteCount begin = file.begin();
  Wal wal;
  wal.mirror_ = std::move(file);
  wal.index_ = std::move(index);
  wal.begin_ = begin;
  // A head is dropped only for a snapshot that is durable: where none can be read, that is damage.
  wal.damaged_ = wal.awaits_note_ = !begin.is_none();
  const ByteSpan bytes = wal.mirror_.from(begin);
  std::size_t at = 0;
  bool is_begin = begin.is_none();  // what was dropped ends anywhere
  ByteCount unproven_from = kAll;
  std::size_t hiding = 0;  // the bytes since the last note that may hide data records
  while (at < bytes.size()) {
    const ByteCount offset = begin + ByteCount(at);
    const RecordScan scan = scan_record(wal.mirror_.from(offset));
    const bool is_whole = scan.status == RecordStatus::whole;
    if (is_whole ? scan.record.client.value() == offset.value() && !has_known_form(scan.record)
                 : is_unknown_record(bytes.subspan(at))) {
      found.unknown_at = found.unknown_at.value_or(offset);
      // Otherwise it may lie in a client's value: it counts unless a snapshot's note leads past it.
      if (is_whole || is_begin) return wal;
    }
    if (is_whole) {
      if (!is_data(scan.record.op) && scan.record.client.value() == offset.value()) {
        if (scan.record.op == Op::chunk) wal.assume_records_in(hiding, scan.record);
        hiding = 0;
        unproven_from = kAll;
        found.doubtful_notes = 0;
        is_begin = true;
      }
      if (wal.begin_with(scan.record, offset, offset + ByteCount(scan.size))) {
        found = {};
        at = (wal.note_.starts_at - begin).value();
        is_begin = !wal.damaged_;
        continue;
      }
      if (wal.begin_behind(scan.record, offset + ByteCount(scan.size), cuts)) {
        found = {};
        at = (wal.note_.follows_at - begin).value();
        is_begin = !wal.damaged_;
        continue;
      }
      const bool is_skipped = cuts == CoveredCuts::skip && scan.record.op == Op::cut &&
                              scan.record.lsn < wal.snapshot().lsn;
      if (!is_skipped && !wal.replay(scan.record, offset, scan.size)) {
        if (!found.corrupt()) found.damaged_at = offset;
        found.damaged_bytes = found.damaged_bytes + ByteCount(scan.size);
      }
      // Damage that a cut has bridged is history: the log behind it is whole.
      if (!wal.damaged_) found.damaged_bytes = found.damaged_at = ByteCount();
      at += scan.size;
      continue;
    }
    const bool was_begin = std::exchange(is_begin, is_begin && skips_damaged);
    const std::size_t next = next_sound(wal.mirror_, at, is_begin);
    // Where the sizes are lost, no length may span intact records: this may be the middle of a
    // value, or a record that an earlier recovery has cut short and that newer ones follow.
    const bool is_unwritten =
        offset >= std::max(known_durable, wal.snapshot_end()) &&
        lacks_sector(bytes.subspan(at), offset, (was_begin ? bytes.size() : next) - at);
    if (is_unwritten || next == bytes.size()) {
      found.torn_bytes = ByteCount(bytes.size() - at);
      break;
    }
    if (!found.corrupt()) found.damaged_at = offset;
    found.damaged_bytes = found.damaged_bytes + ByteCount(next - at);
    found.doubtful_notes += count_damaged(bytes.subspan(at, next - at)).notes;
    // A dropped head that is shorter than a block leaves no hole, but zeros.
    if (!is_begin && offset.is_none() && wal.snapshot().is_none()) wal.awaits_note_ = true;
    if (!is_begin) unproven_from = std::min(unproven_from, offset);
    hiding += wal.pass_damage(offset, bytes.subspan(at, next - at),
                              scan_record(bytes.subspan(next)).record, is_begin);
    at = next;
  }
  found.intact_end = std::min(begin + ByteCount(at), unproven_from);
  if (!begin.is_none() && wal.damaged_ && wal.snapshot_.id.is_none()) {
    wal.restore_until_ = std::max({wal.restore_until_, wal.partial_.id.lsn, Lsn(1)});
    if (!found.corrupt()) found.damaged_at = begin + ByteCount(at);
    // A broken tail may be the lost snapshot's note, and so counts as damage. It must go all the
    // same: by its length it could swallow the notes that are written next.
    found.damaged_bytes = found.damaged_bytes + found.torn_bytes;
  }
  wal.mirror_.truncate(begin + ByteCount(at));
  wal.plain_from_ = wal.end();
  if (found.corrupt()) wal.known_damage_ = found.damaged_at;
  return wal;
}

bool Wal::replay(const RecordView& record, ByteCount offset, std::size_t size) {
  if (!is_data(record.op) && record.client.value() != offset.value()) {
    replay_behind_damage({});  // bytes of a value that look like a note
    return false;
  }
  const bool damaged_before = damaged_;
  // Every record says where it was written. But a dropped head may end inside a value that contains
  // records, so a later note overrules them.
  if (!is_data(record.op) && std::exchange(awaits_note_, false)) generation_ = Generation();
  if (!is_data(record.op) || offset >= snapshot_.note_end)
    live_in(record.generation,
            NodeId(record.op == Op::generation ? static_cast<std::uint32_t>(record.sequence) : 0));
  if (record.op == Op::chunk || record.op == Op::snapshot) return replay_snapshot(record, offset);
  if (record.op == Op::generation) {
    const bool follows = !damaged_ && record.lsn == last_lsn();
    if (!follows) replay_behind_damage(record);
    return follows || damaged_before;
  }
  if (record.op == Op::cut) {
    // Whoever cut below an earlier snapshot could not read it: a power loss has since brought back
    // a dropped head. Only a log that begins at LSN 1 can do without that snapshot.
    const bool is_below_snapshot = offset >= snapshot_.note_end && record.lsn < snapshot().lsn;
    // Behind damage a cut heals if what it kept is what we have: then whatever was lost is history.
    if (record.lsn > last_lsn() || record.lsn < base() ||
        (is_below_snapshot && !base().is_none()) ||
        generation_at(record.lsn).value() != record.sequence) {
      replay_behind_damage(record);
      return false;
    }
    if (is_below_snapshot) snapshot_ = {};
    index_.cut(record.lsn);
    if (record.key.size() == sizeof(std::uint32_t))
      live_in(record.generation, NodeId(load_le<std::uint32_t>(as_bytes(record.key).data())));
    restore_until_ = lsn_in(record.value);
    damaged_ = false;
    return true;
  }
  if (damaged_ || record.lsn != last_lsn().next() || record.generation < last_generation()) {
    replay_behind_damage(record);
    return false;
  }
  index_.add({offset, record.generation, static_cast<std::uint32_t>(size)});
  if (last_lsn() >= restore_until_) restore_until_ = Lsn();
  return true;
}

std::size_t Wal::pass_damage(ByteCount offset, ByteSpan bytes, const RecordView& next,
                             bool is_next_proven) {
  using namespace record_format;
  damaged_ = true;
  if (offset < snapshot_.note_end) return 0;
  if (next.op != Op::chunk) {
    // The last damaged record may be the cut of a repair, and the others what it was to bring back.
    if (const std::uint64_t count = count_damaged(bytes).all; count > 1)
      restore_until_ =
          Lsn(std::max({restore_until_, last_lsn(), partial_.id.lsn}).value() + count - 1);
    return is_next_proven ? 0 : bytes.size();
  }
  const std::uint64_t held = read_id(next.lsn, next.key) == partial_.id ? partial_.held : 0;
  std::size_t size = bytes.size();
  if (next.sequence > held && size > kFixed + kId && next.sequence - held <= size - kFixed - kId) {
    // The missing chunk hides no record. It would begin here, and name its own offset.
    const std::size_t at = size - kFixed - kId - (next.sequence - held);
    if (load_le<std::uint64_t>(bytes.data() + at + kClient) == offset.value() + at) size = at;
  }
  return size;
}

// Every other record tells where the log ended when it was written, but a chunk does not. So before
// a chunk the damage counts as all the records that would fit there.
void Wal::assume_records_in(std::size_t bytes, const RecordView& chunk) {
  using record_format::kFixed;
  if (bytes < kFixed) return;
  // The damage may also hide the note of an installed snapshot.
  const Lsn known = std::max({restore_until_, last_lsn(), partial_.id.lsn, chunk.lsn});
  restore_until_ = Lsn(known.value() + bytes / kFixed);
}

void Wal::replay_behind_damage(const RecordView& record) {
  damaged_ = true;
  restore_until_ = std::max({restore_until_, last_lsn(), record.lsn});
  if (record.op == Op::generation || record.op == Op::cut)
    restore_until_ = std::max(restore_until_, lsn_in(record.value));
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
  got_back(lsn);
  return lsn;
}

void Wal::write(const RecordView& record) { encode_record(record, mirror_.tail()); }

void Wal::append_shipped(const RecordView& record, ByteSpan encoded) {
  QUORATE_CHECK(record.lsn == last_lsn().next(), "a log has no holes");
  const ByteCount offset = end();
  append_bytes(mirror_.tail(), encoded);
  live_in(record.generation, NodeId());
  index_.add({offset, record.generation, static_cast<std::uint32_t>(encoded.size())});
  got_back(record.lsn);
}

void Wal::got_back(Lsn lsn) {
  if (restore_until_.is_none() || lsn < restore_until_) return;
  restore_until_ = Lsn();
  plain_from_ = end();
}

void Wal::enter(Generation generation, NodeId vote) {
  QUORATE_CHECK(generation > generation_, "the generation clock only goes forward");
  // Further damage may hit the only other record that tells how much is missing.
  const Lsn reached = std::max(last_lsn(), restore_until_);
  const Lsn lsn = damaged_ ? reached : last_lsn();
  Byte value[sizeof(std::uint64_t)];
  store_le(value, reached.value());
  const std::size_t size = reached > lsn ? sizeof(value) : 0;
  before_enter_ = {end() + ByteCount(record_format::kFixed + size), generation_, voted_for_,
                   plain_from_};
  live_in(generation, vote);
  append_note(Op::generation, lsn, vote.value(), as_text({value, size}));
}

void Wal::vote(NodeId candidate) {
  QUORATE_CHECK(voted_for_.is_none(), "one vote a generation");
  voted_for_ = candidate;
  append_note(Op::generation, last_lsn(), candidate.value(), {});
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

void Wal::cut(Lsn keep, Lsn restore_until) {
  QUORATE_CHECK(keep <= last_lsn() && keep >= snapshot_.id.lsn,
                "a cut keeps what a snapshot stands for, and nothing that is not there");
  Byte value[sizeof(std::uint64_t)];
  store_le(value, restore_until.value());
  const std::size_t size = restore_until > keep ? sizeof(value) : 0;
  // With this node's vote once more: a cut heals damage before it, which may have hidden the vote.
  Byte vote[sizeof(std::uint32_t)];
  store_le(vote, voted_for_.value());
  append_note(Op::cut, keep, generation_at(keep).value(), as_text({value, size}),
              as_text({vote, voted_for_.is_none() ? 0 : sizeof(vote)}));
  index_.cut(keep);
  restore_until_ = restore_until > keep ? restore_until : Lsn();
  damaged_ = false;
}

void Wal::append_note(Op op, Lsn lsn, std::uint64_t sequence, std::string_view value,
                      std::string_view key) {
  write({generation_, lsn, ClientId(end().value()), sequence, op, key, value});
  plain_from_ = end();
}

void Wal::forget_unwritten(ByteCount end) {
  QUORATE_CHECK(end <= this->end(), "the file can't be ahead of its mirror");
  mirror_.truncate(end);
  if (end < plain_from_ && plain_from_ == before_enter_.note_end && !damaged_) {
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
  const ByteCount known_damage = known_damage_;
  *this = recover_from(std::move(mirror_).join(begin_), found);
  // New damage would take records from a running node that has vouched for them.
  if (const StoredLog* const file = mirror_.file()) {
    if (found.corrupt() && found.damaged_at != known_damage) file->fail(found.damaged_at);
    if (found.torn()) file->fail(this->end());
  }
  QUORATE_CHECK(!found.torn(), "a file ends with a whole record");
}

// ---- recovering snapshots

bool Wal::begin_with(const RecordView& record, ByteCount offset, ByteCount end) {
  if (record.op != Op::snapshot || record.client.value() != offset.value()) return false;
  const std::optional<SnapshotId> id = read_id(record.lsn, record.key);
  const std::optional<Note> note = read_note(record.value);
  if (!id || !note || offset < snapshot_.note_end || partial_.id != *id || !partial_.is_whole())
    return false;
  if (note->starts_at > note->follows_at || note->follows_at > offset || note->base > id->lsn)
    return false;
  std::uint32_t crc = 0;
  for (const StoredSnapshot::Chunk& chunk : partial_.chunks) crc = crc32(bytes_of(chunk), crc);
  if (crc != id->crc) return false;
  snapshot_ = std::exchange(partial_, {});
  snapshot_.note_end = end;
  note_ = *note;
  note_.starts_at = std::max(note->starts_at, begin_);
  index_.begin_behind(note->base);
  base_generation_ = note->base_generation;
  generation_ = record.generation;
  voted_for_ = note->vote;
  restore_until_ = note->restore_until;
  damaged_ = note->starts_at < begin_;  // dropped for a newer one that is damaged now
  return true;
}

bool Wal::replay_snapshot(const RecordView& record, ByteCount offset) {
  if (offset < snapshot_.note_end) {  // seen before, or older
    if (!damaged_ || record.op != Op::snapshot || record.lsn != snapshot_.id.lsn) return true;
    restore_until_ = std::max(restore_until_, note_.last);
    return false;
  }
  if (record.op == Op::chunk) {
    replay_chunk(record, offset);
    return true;
  }
  // Parts of it are damaged, and what it stood for is gone with them.
  replay_behind_damage(record);
  if (const std::optional<Note> note = read_note(record.value))
    restore_until_ = std::max({restore_until_, note->last, note->restore_until});
  return false;
}

bool Wal::begin_behind(const RecordView& record, ByteCount end, CoveredCuts cuts) {
  if (record.op != Op::snapshot || end != snapshot_.note_end) return false;
  // If the damage hides a cut, the log may reach the snapshot's LSN by records that were cut.
  const SnapshotId& id = snapshot_.id;
  const bool reaches_snapshot =
      last_lsn() >= id.lsn && (generation_at(id.lsn) == id.generation || cuts == CoveredCuts::skip);
  if (!damaged_ || reaches_snapshot) return false;
  index_.begin_behind(snapshot_.id.lsn);
  base_generation_ = snapshot_.id.generation;
  restore_until_ = note_.restore_until;
  damaged_ = note_.follows_at < begin_;
  note_.follows_at = std::max(note_.follows_at, begin_);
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
                        last_lsn(), restore_until_, voted_for_});
}

void Wal::install_snapshot(const AfterInstall& after) {
  index_.begin_behind(partial_.id.lsn);
  base_generation_ = after.last_generation;
  restore_until_ = after.restore_until;
  voted_for_ = after.vote;
  damaged_ = false;
  append_snapshot_note(
      {end(), end(), base(), base_generation_, base(), restore_until_, voted_for_});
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
