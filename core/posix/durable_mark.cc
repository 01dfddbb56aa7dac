#include "core/posix/durable_mark.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/crc32.h"

namespace quorate {

namespace {

using MarkBytes = std::array<Byte, 8 + 4>;

constexpr int kLossAt = 62;

MarkBytes encode_mark(const SyncMark& mark) {
  MarkBytes bytes{};
  store_le(bytes.data(), mark.offset.value() | static_cast<std::uint64_t>(mark.loss) << kLossAt);
  store_le(bytes.data() + 8, crc32(ByteSpan(bytes).first(8)));
  return bytes;
}

}  // namespace

std::optional<SyncMark> DurableMark::read() const {
  const Fd file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  MarkBytes bytes{};
  if (!file || ::pread(file.get(), bytes.data(), bytes.size(), 0) != std::ssize(bytes)) return {};
  const auto stored = load_le<std::uint64_t>(bytes.data());
  const SyncMark mark{ByteCount(stored & ((std::uint64_t{1} << kLossAt) - 1)),
                      static_cast<TailLoss>(stored >> kLossAt)};
  if (bytes != encode_mark(mark)) return {};
  return mark;
}

bool DurableMark::exists() const { return ::access(path_.c_str(), F_OK) == 0; }

void DurableMark::open(ByteCount offset) {
  file_ = Fd(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  set(offset);
  sync();
  if (!read()) remove();
}

void DurableMark::set(ByteCount offset) {
  if (!file_) return;
  const MarkBytes bytes = encode_mark({offset, loss_});
  if (::pwrite(file_.get(), bytes.data(), bytes.size(), 0) != std::ssize(bytes)) return;
  if (std::exchange(written_, offset) > offset) sync();  // after a cut the old one is no bound
}

void DurableMark::set_loss(TailLoss loss) {
  if (std::exchange(loss_, loss) == loss) return;
  set(written_);
  sync();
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
