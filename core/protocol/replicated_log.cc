#include "core/protocol/replicated_log.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/crc32.h"

namespace quorate {

std::optional<DecodedState> decoded_snapshot(const Wal& wal, StateDecoder decoder) {
  for (std::uint64_t at = 0; at < wal.snapshot().size;) {
    const ByteSpan piece = wal.snapshot_bytes(at);
    decoder.add(piece);
    at += piece.size();
  }
  return std::move(decoder).finish();
}

bool ReplicatedLog::can_read(const Wal& wal, std::size_t max_sessions) {
  if (wal.snapshot().is_none()) return true;
  const std::optional<DecodedState> state = decoded_snapshot(wal, StateDecoder(""));
  return state && state->sessions.size() <= max_sessions;
}

ReplicatedLog::ReplicatedLog(Wal wal, StateMachine machine, ByteCount step_bytes)
    : wal_(std::move(wal)),
      machine_(std::move(machine)),
      synced_(wal_.end()),
      durable_(wal_.last_lsn()),
      step_bytes_(step_bytes),
      released_(wal_.begin()) {
  wal_.seal(synced_, segment_bytes());
  if (!wal_.snapshot().is_none()) load_snapshot();
  // A transfer that a restart has interrupted: catch up now, while nobody waits for this node.
  if (wal_.partial().lsn > last() && wal_.partial_held() > step_bytes_.value()) decode_partial();
}

void ReplicatedLog::enter(Generation generation, NodeId vote) {
  wal_.enter(generation, vote);
  generation_end_ = wal_.end();
}

void ReplicatedLog::vote(NodeId candidate) {
  wal_.vote(candidate);
  generation_end_ = wal_.end();
}

bool ReplicatedLog::cut(Lsn keep, bool rebuilds) {
  wal_.cut(keep);
  durable_ = std::min(durable_, keep);
  if (applied_ <= keep) return false;
  if (rebuilds)
    rebuild(keep);
  else
    applied_ = keep;
  return rebuilds;
}

void ReplicatedLog::load_snapshot() {
  applied_ = wal_.snapshot().lsn;
  if (applied_.is_none()) {
    replace_state(DecodedState());
    return;
  }
  QUORATE_CHECK(replace_state(decoded_snapshot(wal_, StateDecoder())),
                "a snapshot with a sound CRC is a state");
}

bool ReplicatedLog::replace_state(std::optional<DecodedState> state) {
  abandon_snapshot();
  if (!state || !machine_.restore(*state)) return false;
  if (state->kv.size() * kEntryCostBytes > step_bytes_.value()) old_kv_ = std::move(state->kv);
  return true;
}

void ReplicatedLog::rebuild(Lsn up_to) {
  load_snapshot();
  QUORATE_CHECK(applied_ <= up_to, "what a snapshot stands for can't be taken back");
  if (applied_ == up_to) return;
  for (const Lsn end = end_of_step(up_to); applied_ < end;) apply_next();
}

Lsn ReplicatedLog::end_of_step(Lsn limit) const {
  Lsn end = applied_.next();
  while (end < limit && is_within_step(end.next())) end = end.next();
  return end;
}

void ReplicatedLog::forget_unwritten(ByteCount end) {
  const Lsn base = wal_.base();
  wal_.forget_unwritten(end);
  // If the log was read anew, it is one piece, and what is about to be sent must stay in one.
  wal_.seal(end, segment_bytes());
  if (writer_ && writer_->written_to() > end) writer_->refused();
  generation_end_ = std::min(generation_end_, end);
  durable_ = std::min(durable_, last());
  // A cut that the file didn't take is undone: what it took back is in the log again, and durable
  // as far as the last sync reached.
  synced(synced_);
  if (wal_.base() < base)  // one that was installed is not in the file
    rebuild(std::max(wal_.snapshot().lsn, std::min(replaced_, last())));
  if (applied_ > last()) rebuild(last());
}

void ReplicatedLog::take_snapshot(Lsn up_to, Lsn base, ByteCount chunk_bytes) {
  scratch_.clear();
  // What the state holds was written to the log, or came with its last snapshot.
  scratch_.reserve((wal_.end() - wal_.begin()).value());
  machine_.encode(scratch_);
  const SnapshotId id{up_to, wal_.generation_at(up_to), scratch_.size(), crc32(scratch_)};
  ByteSpan rest(scratch_);
  while (!rest.empty()) {
    const ByteSpan chunk = rest.first(std::min<std::size_t>(rest.size(), chunk_bytes.value()));
    wal_.append_chunk(id, id.size - rest.size(), chunk);
    rest = rest.subspan(chunk.size());
  }
  wal_.finish_snapshot(base);
}

void ReplicatedLog::begin_snapshot(Lsn up_to) {
  incoming_.reset();
  writer_.emplace(machine_, up_to, wal_.generation_at(up_to));
}

void ReplicatedLog::finish_snapshot(Lsn base) {
  wal_.finish_snapshot(base);
  old_writer_ = std::exchange(writer_, {});
}

void ReplicatedLog::abandon_snapshot() {
  if (!writer_) return;
  machine_.kv().end_walk();
  old_writer_ = std::exchange(writer_, {});
}

ByteCount ReplicatedLog::release_head() {
  released_ = std::min(wal_.begin(), released_ + segment_bytes());
  wal_.release(released_);
  return released_;
}

void ReplicatedLog::free_garbage() {
  if (old_writer_ && !old_writer_->discard(kStepsPerSegment)) old_writer_.reset();
  if (old_kv_ && !old_kv_->discard(step_bytes_.value() / kEntryCostBytes + 1)) old_kv_.reset();
}

void ReplicatedLog::append_chunk(const SnapshotId& id, std::uint64_t at, ByteSpan bytes) {
  abandon_snapshot();
  wal_.append_chunk(id, at, bytes);
  if (id.size > step_bytes_.value()) decode_partial();
}

void ReplicatedLog::decode_partial() {
  if (!incoming_ || incoming_->id != wal_.partial())
    incoming_ = Incoming{wal_.partial(), 0, 0, StateDecoder()};
  while (incoming_->size < wal_.partial_held()) {
    const ByteSpan piece = wal_.partial_bytes(incoming_->size);
    incoming_->decoder.add(piece);
    incoming_->crc = crc32(piece, incoming_->crc);
    incoming_->size += piece.size();
  }
}

bool ReplicatedLog::install_partial(const AfterInstall& after, bool at_once_durable) {
  const SnapshotId id = wal_.partial();
  decode_partial();
  const bool is_intact = incoming_->crc == id.crc;
  const bool is_state = is_intact && replace_state(std::move(incoming_->decoder).finish());
  incoming_.reset();
  if (!is_state) {
    if (is_intact) unknown_snapshot_ = id;
    wal_.give_up_partial();
    return false;
  }
  // Of two that no sync has confirmed, the file may refuse one or both.
  replaced_ = awaits_durable_snapshot() ? std::min(replaced_, applied_) : applied_;
  wal_.install_snapshot(after);
  applied_ = id.lsn;
  durable_ = at_once_durable ? id.lsn : Lsn();
  return true;
}

bool ReplicatedLog::synced(ByteCount up_to) {
  synced_ = std::max(synced_, up_to);
  wal_.seal(up_to, segment_bytes());
  const Lsn before = durable_;
  if (awaits_durable_snapshot()) {
    if (!is_durable(wal_.snapshot_end())) return false;
    durable_ = wal_.base();
  }
  while (durable_ < last() && wal_.end_of(durable_.next()) <= synced_) durable_ = durable_.next();
  return durable_ > before;
}

}  // namespace quorate
