#include "core/protocol/snapshot_writer.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/crc32.h"

namespace quorate {

namespace {

EncodedEntry first_entry(ByteSpan run) {
  const std::optional<EncodedEntry> entry = read_entry(run);
  QUORATE_CHECK(entry.has_value(), "a run consists of whole entries");
  return *entry;
}

}  // namespace

SnapshotWriter::SnapshotWriter(StateMachine& machine, Lsn lsn, Generation generation)
    : id_{lsn, generation, 0, 0} {
  encode_sessions(machine.saved_sessions(), sessions_);
  machine.kv().begin_walk();
}

bool SnapshotWriter::step(Kv& kv, Wal& wal, ByteCount step_bytes, ByteCount chunk_bytes) {
  switch (pass_) {
    case Pass::copy: copy_run(kv, step_bytes.value()); break;
    case Pass::measure: measure(step_bytes.value()); break;
    case Pass::write: return write(wal, step_bytes.value(), chunk_bytes.value());
  }
  return false;
}

bool SnapshotWriter::discard(std::size_t count) {
  runs_.resize(runs_.size() - std::min(count, runs_.size()));
  return !runs_.empty();
}

void SnapshotWriter::copy_run(Kv& kv, std::size_t budget) {
  piece_.clear();
  std::vector<std::size_t> offsets;
  while (piece_.size() + offsets.size() * kEntryCostBytes < budget) {
    const Kv::Entry* const entry = kv.walk();
    if (entry == nullptr) break;
    offsets.push_back(piece_.size());
    encode_entry(*entry, piece_);
  }
  if (offsets.empty()) return begin_merge(Pass::measure);
  const ByteSpan unsorted(piece_);
  std::ranges::sort(offsets, {},
                    [unsorted](std::size_t at) { return first_entry(unsorted.subspan(at)).key; });
  Bytes& run = runs_.emplace_back();
  run.reserve(unsorted.size());
  for (const std::size_t at : offsets)
    append_bytes(run, unsorted.subspan(at, first_entry(unsorted.subspan(at)).size()));
}

void SnapshotWriter::measure(std::size_t budget) {
  merge_piece(budget);
  id_.size += piece_.size();
  id_.crc = crc32(piece_, id_.crc);
  if (heap_.empty()) begin_merge(Pass::write);
}

bool SnapshotWriter::write(Wal& wal, std::size_t budget, std::size_t chunk_bytes) {
  std::uint64_t held = wal.partial() == id_ ? wal.partial_held() : 0;
  if (held == id_.size) return true;
  if (held < piece_at_ || held > piece_at_ + piece_.size()) {  // left from an earlier attempt
    begin_merge(Pass::write);
    held = 0;
  }
  if (held == piece_at_ + piece_.size()) merge_piece(budget);
  for (ByteSpan rest = ByteSpan(piece_).subspan(held - piece_at_); !rest.empty();) {
    const ByteSpan chunk = rest.first(std::min(rest.size(), chunk_bytes));
    wal.append_chunk(id_, held, chunk);
    held += chunk.size();
    rest = rest.subspan(chunk.size());
  }
  written_to_ = wal.end();
  return false;
}

bool SnapshotWriter::is_after(const Cursor& a, const Cursor& b) const {
  return first_entry(rest_of(a)).key > first_entry(rest_of(b)).key;
}

void SnapshotWriter::begin_merge(Pass pass) {
  pass_ = pass;
  piece_.clear();
  piece_at_ = 0;
  heap_.clear();
  for (std::size_t run = 0; run < runs_.size(); ++run) heap_.push_back({run, 0});
  std::ranges::make_heap(heap_,
                         [this](const Cursor& a, const Cursor& b) { return is_after(a, b); });
}

void SnapshotWriter::merge_piece(std::size_t budget) {
  const auto order = [this](const Cursor& a, const Cursor& b) { return is_after(a, b); };
  piece_at_ += piece_.size();
  piece_.clear();
  if (piece_at_ == 0) append_bytes(piece_, sessions_);
  for (std::size_t cost = 0; !heap_.empty() && piece_.size() + cost < budget;
       cost += kEntryCostBytes) {
    std::ranges::pop_heap(heap_, order);
    const ByteSpan rest = rest_of(heap_.back());
    const std::size_t size = first_entry(rest).size();
    append_bytes(piece_, rest.first(size));
    heap_.back().at += size;
    if (size == rest.size())
      heap_.pop_back();
    else
      std::ranges::push_heap(heap_, order);
  }
}

}  // namespace quorate
