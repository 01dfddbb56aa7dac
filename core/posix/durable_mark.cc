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

MarkBytes encode_mark(ByteCount offset) {
  MarkBytes bytes{};
  store_le(bytes.data(), offset.value());
  store_le(bytes.data() + 8, crc32(ByteSpan(bytes).first(8)));
  return bytes;
}

}  // namespace

std::optional<ByteCount> DurableMark::read() const {
  const Fd file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  MarkBytes bytes{};
  if (!file || ::pread(file.get(), bytes.data(), bytes.size(), 0) != std::ssize(bytes)) return {};
  const ByteCount offset(load_le<std::uint64_t>(bytes.data()));
  if (bytes != encode_mark(offset)) return {};
  return offset;
}

void DurableMark::open(ByteCount offset) {
  file_ = Fd(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
  if (!file_) return remove();
  set(offset);
  sync();
}

void DurableMark::set(ByteCount offset) {
  if (!file_) return;
  const MarkBytes bytes = encode_mark(offset);
  if (::pwrite(file_.get(), bytes.data(), bytes.size(), 0) != std::ssize(bytes)) return remove();
  if (std::exchange(written_, offset) > offset) sync();  // after a cut the old one is no bound
}

void DurableMark::sync_beyond(ByteCount offset) {
  if (synced_ <= offset) sync();
}

void DurableMark::sync() {
  if (file_ && ::fdatasync(file_.get()) != 0) return remove();
  synced_ = written_;
}

void DurableMark::remove() {
  file_ = Fd();
  ::unlink(path_.c_str());
}

}  // namespace quorate
