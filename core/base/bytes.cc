#include "core/base/bytes.h"

namespace quorate {

namespace {

[[gnu::cold, gnu::noinline]] void grow_and_append(Bytes& to, ByteSpan from) {
  constexpr std::size_t kFirstBytes = 128;  // instead of growing with each small piece
  if (to.data() == nullptr) to.reserve(kFirstBytes);
  to.insert(to.end(), from.begin(), from.end());
}

}  // namespace

// The room is computed as insert() computes it, so that the compiler reduces that to a plain copy.
[[gnu::flatten]] void append_bytes(Bytes& to, ByteSpan from) {
  if (from.empty()) return;
  const auto room = (to.data() + to.capacity()) - (to.data() + to.size());
  if (static_cast<std::size_t>(room) < from.size()) return grow_and_append(to, from);
  to.insert(to.end(), from.data(), from.data() + from.size());
}

}  // namespace quorate
