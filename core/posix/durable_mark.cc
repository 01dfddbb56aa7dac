#include "core/posix/durable_mark.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/crc32.h"

namespace quorate {

namespace {

// The offsets of the fields.
enum : std::uint8_t {
  kHeadCrc = 8,
  kHeadSize = 12,
  kPromisedGeneration = kHeadSize,
  kPromisedVote = 20,
  kLostPromises = 24,
  kLogStart = 28,
  kSearchBelow = 36,
  kCoveredBelow = 44,
  kMarkCrc = 52,
  kMarkSize = 56,
};
constexpr int kLossAt = 62;
constexpr TailLoss kPossibleLoss{1};  // A head alone may have it: its node was unsure of its tail.

using MarkBytes = std::array<Byte, kMarkSize>;

MarkBytes encode_mark(const SyncMark& mark) {
  MarkBytes bytes{};
  Byte* const at = bytes.data();
  store_le(at, mark.offset.value() | static_cast<std::uint64_t>(mark.loss.records) << kLossAt);
  store_le(at + kPromisedGeneration, mark.generation.value());
  store_le(at + kPromisedVote, mark.vote.value());
  store_le(at + kLostPromises, std::uint32_t{mark.loss.promises && !mark.loss.is_behind});
  store_le(at + kLogStart, mark.start.value());
  store_le(at + kSearchBelow, mark.search_below.value());
  store_le(at + kCoveredBelow, mark.covered_below.value());
  // The head's CRC comes last: any bytes followed by their own CRC have one and the same CRC.
  store_le(at + kMarkCrc, crc32({at, kMarkCrc}));
  store_le(at + kHeadCrc, crc32({at, kHeadCrc}));
  return bytes;
}

SyncMark decode_mark(const MarkBytes& bytes) {
  const Byte* const at = bytes.data();
  const auto head = load_le<std::uint64_t>(at);
  Loss loss{static_cast<TailLoss>(head >> kLossAt),
            load_le<std::uint32_t>(at + kLostPromises) != 0};
  // An unknown loss always includes the promises, so their flag is free to tell something else.
  if (loss.records == TailLoss::unknown) loss = {loss.records, true, !loss.promises};
  return {ByteCount(head & ((std::uint64_t{1} << kLossAt) - 1)),
          loss,
          Generation(load_le<std::uint64_t>(at + kPromisedGeneration)),
          NodeId(load_le<std::uint32_t>(at + kPromisedVote)),
          ByteCount(load_le<std::uint64_t>(at + kLogStart)),
          ByteCount(load_le<std::uint64_t>(at + kSearchBelow)),
          ByteCount(load_le<std::uint64_t>(at + kCoveredBelow))};
}

}  // namespace

std::optional<SyncMark> StoredMark::trusted() const {
  if (state == State::missing) return {};
  SyncMark trusted = mark;
  if (state != State::exact) trusted.loss = {std::max(mark.loss.records, TailLoss::unknown), true};
  return trusted;
}

StoredMark DurableMark::read(ByteCount log_bytes) const {
  using State = StoredMark::State;
  const Fd file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file && errno == ENOENT) return {State::missing, SyncMark::none(log_bytes)};
  MarkBytes bytes{};
  const ssize_t size = file ? ::pread(file.get(), bytes.data(), bytes.size(), 0) : 0;
  const SyncMark stored = decode_mark(bytes);
  const MarkBytes right = encode_mark(stored);
  if (size == kMarkSize && bytes == right) return {State::exact, stored};
  StoredMark found{State::damaged, SyncMark::none(log_bytes)};
  if (size < kHeadSize || !std::equal(right.begin(), right.begin() + kHeadSize, bytes.begin()))
    return found;
  found.mark.offset = stored.offset;
  if (stored.loss.records > kPossibleLoss) found.mark.loss = {stored.loss.records, true};
  const bool is_exact =
      stored.offset == log_bytes && !log_bytes.is_none() && stored.loss.records != kPossibleLoss;
  if (size == kHeadSize) found.state = is_exact ? State::exact : State::lagging;
  return found;
}

int DurableMark::store(const SyncMark& mark) {
  if (!whole_file_) whole_file_ = Fd(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (!whole_file_) return errno;
  const MarkBytes bytes = encode_mark(mark);
  const ssize_t written = ::pwrite(whole_file_.get(), bytes.data(), bytes.size(), 0);
  if (written != kMarkSize) return written < 0 ? errno : ENOSPC;
  while (::fdatasync(whole_file_.get()) != 0)
    if (errno != EINTR) return errno;
  return 0;
}

void DurableMark::open(ByteCount offset) {
  file_ = Fd(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  set(offset);
  sync();
  if (!read(offset).is_intact()) remove();
}

void DurableMark::set(ByteCount offset) {
  if (!file_) return;
  const MarkBytes bytes = encode_mark({offset});
  if (::pwrite(file_.get(), bytes.data(), kHeadSize, 0) != kHeadSize) return;
  if (std::exchange(written_, offset) > offset) sync();  // after a cut the old one is no bound
}

void DurableMark::flush() {
  if (synced_ != written_) sync();
}

void DurableMark::sync_beyond(ByteCount offset) {
  if (synced_ <= offset) sync();
}

void DurableMark::sync() {
  if (file_ && ::fdatasync(file_.get()) == 0) synced_ = written_;
}

void DurableMark::remove() {
  file_ = Fd();
  ::unlink(path_.c_str());
}

}  // namespace quorate
